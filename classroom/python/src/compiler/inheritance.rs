//! Resolves base classes, and the calls that name one: `super().method(…)` and
//! `Base.method(self, …)`.

use quorate_core::msg;

use super::Compiler;
use super::records::defines_method;
use crate::ast::{Call, ClassDef, Expr, ExprKind, SourceOffset};
use crate::builtins::library::is_special_name;
use crate::bytecode::{ClassIndex, FunctionIndex};
use crate::class::{Class, ClassId, ClassKind, MethodKind};
use crate::error::ExceptionType;
use crate::value::Val;

impl Compiler {
    /// Returns a class with the members and the kind that it gets from its base class.
    pub(super) fn inherit(&mut self, def: &ClassDef, is_node_class: bool) -> Class {
        let record = self.record(&def.name).cloned().unwrap_or_default();
        let mut class = Class {
            name: def.name.as_str().into(),
            base: None,
            kind: ClassKind::Plain,
            methods: Vec::new(),
            attributes: Vec::new(),
            has_total_ordering: false,
            is_str_enum: false,
            is_hashable: !record.has_equality || record.is_frozen,
            record,
        };
        if let Some(second) = def.bases.get(1) {
            self.diagnostics
                .unsupported_feature(second.offset, "class …(A, B)");
        }
        if let Some(base) = def.bases.first() {
            let name = self.referenced_name(base).unwrap_or_default();
            if let Some(index) = self.class_index(&name) {
                class = Class {
                    name: class.name,
                    base: Some(ClassId::Defined(index)),
                    ..self.program.classes[index.index()].clone()
                };
            } else if let Some(exception) = ExceptionType::from_name(&name) {
                (class.base, class.kind) =
                    (Some(ClassId::Exception(exception)), ClassKind::Exception);
            } else if name == "enum.Enum" || name == "enum.StrEnum" {
                class.kind = ClassKind::Enum;
                class.is_str_enum = name == "enum.StrEnum";
            } else if class.record.is_tuple {
                class.kind = ClassKind::NamedTuple;
            } else if name != "object" && name != "abc.ABC" {
                self.diagnostics
                    .unsupported_feature(base.offset, &format!("class …({name})"));
            }
        }
        // In a kind of enum that has just been reported, `auto()` is no further error.
        let mut base_names = def
            .bases
            .iter()
            .filter_map(|base| self.referenced_name(base));
        if base_names.any(|name| name.starts_with("enum.")) {
            class.kind = ClassKind::Enum;
        }
        if is_node_class {
            class.kind = ClassKind::Node;
        } else if class.kind == ClassKind::Node {
            self.diagnostics
                .unsupported_feature(def.bases[0].offset, "class …(Node)");
        }
        // Defining `__eq__` removes the hash function, unless `dataclass` generates another.
        let generates_hash =
            class.base.is_none() && class.record.has_equality && class.record.is_frozen;
        class.is_hashable &= generates_hash || !defines_method(def, "__eq__");
        class.is_hashable |= defines_method(def, "__hash__");
        class
    }

    /// Compiles `super().method(…)` as a direct call to the base class's function.
    pub(super) fn compile_super_call(&mut self, super_call: &Expr, method: &str, call: &Call) {
        let offset = super_call.offset;
        let Some(class) = self.current_class else {
            return self
                .diagnostics
                .error(offset, msg!("python.undefined_name", name = "super"));
        };
        let class = &self.program.classes[class.index()];
        if !has_implicit_arguments(super_call, &class.name) {
            self.diagnostics.unsupported_feature(offset, "super(…)");
        }
        let base = class.base;
        let kind = class.kind;
        let receiver = Expr::identifier(offset, "self");
        let feature = format!("super().{method}(…)");
        if let Some(code) = base.and_then(|base| self.program.method_of(base, method)) {
            let mut call = direct_call(code, call);
            match (kind, self.program.code(code).kind) {
                (_, MethodKind::Property) => self.diagnostics.unsupported_feature(offset, &feature),
                (ClassKind::Node, _) | (_, MethodKind::Static) => {}
                (_, MethodKind::Instance) => call.args.insert(0, receiver),
                (_, MethodKind::Class) => self.diagnostics.unsupported_feature(offset, &feature),
            }
            return self.compile_call(offset, &call);
        }
        if !is_special_name(method) {
            self.diagnostics
                .error(offset, msg!("python.no_method", name = method));
            self.compile_arguments(call);
            return;
        }
        match (method, kind, &call.args[..], &call.keyword_args[..]) {
            ("__init__", ClassKind::Exception, args, []) => {
                let kind = ExprKind::Tuple(args.to_vec());
                self.compile_expr(&Expr { offset, kind });
                self.compile_store(&receiver.attribute("args"));
            }
            ("__init__", _, [], []) => {}
            _ => {
                self.diagnostics.unsupported_feature(offset, &feature);
                self.compile_arguments(call);
            }
        }
        self.emit_constant(offset, &Val::None);
    }

    /// Rewrites `Base.method(self, …)` as a direct call if `Base` is the node class or one of its
    /// bases. Such a name evaluates to the node, which would call the most derived method.
    pub(super) fn resolve_class_call(&mut self, call: &Call) -> Option<Call> {
        let offset = call.function.offset;
        if let Some(class) = self.node_class(&call.function) {
            let name = &self.program.classes[class.index()].name;
            self.diagnostics
                .unsupported_feature(offset, &format!("{name}(…)"));
        }
        let ExprKind::Attribute(receiver, method) = &call.function.kind else {
            return None;
        };
        let class = self.node_class(receiver).map(ClassId::Defined);
        let code = self.program.method_of(class?, method)?;
        let passes_self = call.args.first().is_some_and(|arg| self.is_node_self(arg));
        let mut call = direct_call(code, call);
        match self.program.code(code).kind {
            MethodKind::Static | MethodKind::Class => {}
            MethodKind::Instance if passes_self => drop(call.args.remove(0)),
            _ => {
                self.check_not_overridden(offset, receiver, method);
                return None;
            }
        }
        Some(call)
    }

    /// Refuses `Base.name` if the node class overrides that member of its base, since the node has
    /// only the overriding one.
    pub(super) fn check_not_overridden(&mut self, offset: SourceOffset, object: &Expr, name: &str) {
        let named = self.node_class(object);
        let Some(base) = named.filter(|_| named != self.class_body()) else {
            return;
        };
        let classes = &self.program.classes;
        let member = |class: ClassIndex| {
            let class = ClassId::Defined(class);
            (
                self.program.method_of(class, name),
                self.program.class_attribute(class, name),
            )
        };
        let mut later_classes = (base.0..classes.len() as u16).map(ClassIndex);
        let is_overridden = later_classes.any(|class| {
            classes[class.index()].kind == ClassKind::Node && member(class) != member(base)
        });
        if is_overridden {
            let base = &classes[base.index()].name;
            self.diagnostics
                .unsupported_feature(offset, &format!("{base}.{name}"));
        }
    }

    /// Returns the class that `expr` names, if that is the node class or one of its bases.
    fn node_class(&self, expr: &Expr) -> Option<ClassIndex> {
        let name = expr.as_identifier()?;
        let class = self.class_index(name)?;
        let is_node_class = self.program.classes[class.index()].kind == ClassKind::Node;
        (is_node_class && self.builder.find_local(name).is_none()).then_some(class)
    }
}

/// Returns a call of the function `code` with the arguments of `call`.
fn direct_call(code: FunctionIndex, call: &Call) -> Call {
    Call {
        function: Expr::literal(call.function.offset, Val::Function(code)),
        ..call.clone()
    }
}

/// Matches `super()`, and `super(Class, self)`, which means the same inside that class.
fn has_implicit_arguments(super_call: &Expr, class_name: &str) -> bool {
    let ExprKind::Call(call) = &super_call.kind else {
        return false;
    };
    let args = call.args.iter().map(Expr::as_identifier);
    call.args.is_empty() || args.eq([Some(class_name), Some("self")])
}
