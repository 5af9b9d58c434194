//! Compiles the calls of library functions that exist only at compile time, and so cannot be used as
//! values.

use super::Compiler;
use super::expression::has_star;
use crate::ast::{Call, Expr, ExprKind, SourceOffset};
use crate::bytecode::Instruction;
use crate::value::Val;

/// The parameter of a getter. Its name is empty, so that it cannot collide with a user's.
const GETTER_PARAM: &str = "";

impl Compiler {
    /// Compiles `call` if it is such a call, and returns whether it was.
    pub(super) fn compile_library_call(&mut self, offset: SourceOffset, call: &Call) -> bool {
        if let Some(print) = self.print_without_stream(call) {
            self.compile_call(offset, &print);
            return true;
        }
        if has_star(&call.args) || !call.keyword_args.is_empty() {
            return false;
        }
        let getter = match (
            self.qualified_name(&call.function).as_deref(),
            &call.args[..],
        ) {
            (Some("time.sleep"), [seconds]) => {
                self.compile_expr(seconds);
                self.builder.emit(offset, Instruction::SleepSeconds);
                return true;
            }
            (Some("operator.attrgetter"), names) => attribute_getter(offset, names),
            (Some("operator.itemgetter"), keys) => item_getter(offset, keys),
            _ => None,
        };
        getter.inspect(|getter| self.compile_expr(getter)).is_some()
    }

    /// Removes `file=sys.stderr` or `file=sys.stdout` from a `print`. A node shows both streams in one
    /// place, as a terminal does.
    fn print_without_stream(&self, call: &Call) -> Option<Call> {
        if call.function.as_identifier() != Some("print") || self.is_user_defined("print") {
            return None;
        }
        let index = call.keyword_args.iter().position(|(name, value)| {
            let stream = self.qualified_name(value);
            name == "file" && matches!(stream.as_deref(), Some("sys.stderr" | "sys.stdout"))
        })?;
        let mut call = call.clone();
        call.keyword_args.remove(index);
        Some(call)
    }
}

/// Rewrites `attrgetter("a", "b")` as `lambda x: (x.a, x.b)`.
fn attribute_getter(offset: SourceOffset, names: &[Expr]) -> Option<Expr> {
    let attributes = names.iter().map(|name| match &name.kind {
        ExprKind::Literal(Val::Str(name)) if !name.contains('.') => {
            Some(Expr::identifier(offset, GETTER_PARAM).attribute(name))
        }
        _ => None,
    });
    getter(offset, attributes.collect::<Option<_>>()?)
}

/// Rewrites `itemgetter(a, b)` as `(lambda i, j: lambda x: (x[i], x[j]))(a, b)`, which evaluates the
/// keys only once.
fn item_getter(offset: SourceOffset, keys: &[Expr]) -> Option<Expr> {
    let names: Vec<String> = (0..keys.len())
        .map(|index| format!("<key {index}>"))
        .collect();
    let items = names.iter().map(|name| {
        let [object, key] =
            [GETTER_PARAM, name].map(|name| Box::new(Expr::identifier(offset, name)));
        let kind = ExprKind::Subscript(object, key);
        Expr { offset, kind }
    });
    let getter = getter(offset, items.collect())?;
    Some(lambda(names, getter).call(keys.to_vec()))
}

/// Builds a lambda that returns the only one of `parts`, or a tuple of several.
fn getter(offset: SourceOffset, mut parts: Vec<Expr>) -> Option<Expr> {
    let body = if parts.len() <= 1 {
        parts.pop()?
    } else {
        let kind = ExprKind::Tuple(parts);
        Expr { offset, kind }
    };
    Some(lambda(vec![GETTER_PARAM.to_owned()], body))
}

fn lambda(params: Vec<String>, body: Expr) -> Expr {
    let offset = body.offset;
    let params = params.into_iter().map(|name| (name, None)).collect();
    let kind = ExprKind::Lambda(params, Box::new(body));
    Expr { offset, kind }
}
