//! Rewrites dataclasses and named tuples as classes with an explicit `__init__`.

use std::rc::Rc;

use super::Compiler;
use super::functions::constant_value;
use super::names::collect_names;
use crate::ast::{ClassDef, CompareOp, Expr, ExprKind, FunctionDef, SourceOffset, Stmt, StmtKind};
use crate::class::{Record, comparison_of};
use crate::diagnostics::Diagnostics;
use crate::value::Val;

/// The default of a field that has a `default_factory`, which tells `__init__` to call it.
const FACTORY_MARKER: Val = Val::NotImplemented;

struct Field {
    name: String,
    /// It is also stored in a class attribute of the same name.
    default: Option<Expr>,
    factory: Option<Expr>,
    /// Whether `__init__` has a parameter for the field.
    is_param: bool,
    is_compared: bool,
}

impl Field {
    fn new(name: String) -> Field {
        Field {
            name,
            default: None,
            factory: None,
            is_param: true,
            is_compared: true,
        }
    }
}

impl Compiler {
    /// Returns the fields and options of the named class, if it is a record.
    pub(super) fn record(&self, class: &str) -> Option<&Record> {
        let (_, record) = self.records.iter().find(|(name, _)| name == class)?;
        Some(record)
    }

    /// Rewrites a top-level statement that defines a record. Leaves any other unchanged.
    pub(super) fn lower_record(&mut self, stmt: &mut Stmt) {
        if let StmtKind::Assign(targets, value) = &stmt.kind
            && let [target] = &targets[..]
            && let Some(name) = target.as_identifier()
            && self.named_tuple_fields(value).is_some()
        {
            stmt.kind = StmtKind::Class(ClassDef {
                name: name.to_owned(),
                bases: vec![value.clone()],
                decorators: Vec::new(),
                body: Vec::new(),
            });
        }
        let offset = stmt.offset;
        let StmtKind::Class(class) = &mut stmt.kind else {
            return;
        };
        let Some((mut record, fields)) = self.parse_record(class) else {
            let base = class.bases.first().and_then(Expr::as_identifier);
            if let Some(record) = base.and_then(|base| self.record(base)).cloned() {
                check_methods(class, &record, &mut self.diagnostics);
                self.records.push((class.name.clone(), record));
            }
            return;
        };
        check_methods(class, &record, &mut self.diagnostics);
        for field in &fields {
            check_field(field, &fields, &record, offset, &mut self.diagnostics);
            let name = Rc::<str>::from(field.name.as_str());
            record
                .compared_fields
                .extend(field.is_compared.then(|| name.clone()));
            if let Some(init_fields) = &mut record.init_fields {
                init_fields.extend(field.is_param.then(|| name.clone()));
            }
            record.fields.push(name);
        }
        if !defines_method(class, "__init__") {
            let mut init = initializer(offset, &class.name, fields);
            if !record.is_tuple && defines_method(class, "__post_init__") {
                let method = Expr::identifier(offset, "self").attribute("__post_init__");
                let kind = StmtKind::Expr(method.call(Vec::new()));
                init.body.push(Stmt { offset, kind });
            }
            let kind = StmtKind::FunctionDef(init);
            class.body.push(Stmt { offset, kind });
        }
        self.records.push((class.name.clone(), record));
    }

    /// Returns the options and the fields of a dataclass or named tuple, or `None` for another class.
    fn parse_record(&mut self, class: &mut ClassDef) -> Option<(Record, Vec<Field>)> {
        let base = class.bases.first();
        let base = base.map(|base| (base, self.referenced_name(base).unwrap_or_default()));
        let dataclass = class.decorators.iter().find(|decorator| {
            self.referenced_name(decorator).as_deref() == Some("dataclasses.dataclass")
        });
        let tuple = Record {
            is_frozen: true,
            is_tuple: true,
            ..Record::default()
        };
        let record = match (dataclass, base) {
            (Some(decorator), base) => {
                if let Some((base, name)) = base.filter(|(_, name)| name != "object") {
                    self.diagnostics
                        .unsupported_feature(base.offset, &format!("@dataclass class …({name})"));
                }
                dataclass_options(decorator, &mut self.diagnostics)
            }
            (None, Some((_, name))) if name == "typing.NamedTuple" => tuple,
            (None, Some((base, _))) => {
                let names = self.named_tuple_fields(base);
                return names.map(|names| (tuple, names.into_iter().map(Field::new).collect()));
            }
            (None, None) => return None,
        };
        let fields = self.annotated_fields(&mut class.body, &record);
        Some((record, fields))
    }

    /// Returns the fields that a class body declares, and replaces each `field(…)` with its default.
    fn annotated_fields(&mut self, body: &mut [Stmt], record: &Record) -> Vec<Field> {
        let mut fields = Vec::new();
        for stmt in body {
            let StmtKind::AnnAssign(target, annotation, value) = &mut stmt.kind else {
                continue;
            };
            let Some(name) = target.as_identifier() else {
                continue;
            };
            match self.annotation_name(annotation).as_str() {
                "ClassVar" if !record.is_tuple => continue,
                marker @ ("ClassVar" | "InitVar" | "KW_ONLY") => {
                    self.diagnostics
                        .unsupported_feature(annotation.offset, marker);
                }
                _ => {}
            }
            let mut field = Field::new(name.to_owned());
            let is_field_call = |value: &mut Expr| {
                !record.is_tuple
                    && self.referenced_name(value).as_deref() == Some("dataclasses.field")
            };
            match value.take_if(is_field_call) {
                Some(call) => apply_field_options(&mut field, &call, &mut self.diagnostics),
                None => field.default = value.take(),
            }
            value.clone_from(&field.default);
            fields.push(field);
        }
        fields
    }

    /// Returns the unqualified name of a type such as `typing.ClassVar[int]`, which may be quoted.
    fn annotation_name(&self, annotation: &Expr) -> String {
        let text = match &annotation.kind {
            ExprKind::Literal(Val::Str(text)) => text.to_string(),
            _ => self.referenced_name(annotation).unwrap_or_default(),
        };
        let qualified = text.split('[').next().unwrap_or_default();
        qualified.rsplit('.').next().unwrap_or_default().to_owned()
    }

    /// Returns the field names in `namedtuple("Name", "a b")` or `namedtuple("Name", ["a", "b"])`.
    fn named_tuple_fields(&self, expr: &Expr) -> Option<Vec<String>> {
        let ExprKind::Call(call) = &expr.kind else {
            return None;
        };
        if self.qualified_name(&call.function)? != "collections.namedtuple"
            || !call.keyword_args.is_empty()
        {
            return None;
        }
        let string = |expr: &Expr| match &expr.kind {
            ExprKind::Literal(Val::Str(string)) => Some(string.to_string()),
            _ => None,
        };
        let [_, fields] = &call.args[..] else {
            return None;
        };
        match &fields.kind {
            ExprKind::List(items) | ExprKind::Tuple(items) => items.iter().map(string).collect(),
            _ => Some(
                string(fields)?
                    .replace(',', " ")
                    .split_whitespace()
                    .map(str::to_owned)
                    .collect(),
            ),
        }
    }
}

fn dataclass_options(decorator: &Expr, diagnostics: &mut Diagnostics) -> Record {
    let mut record = Record {
        init_fields: Some(Vec::new()),
        has_equality: true,
        ..Record::default()
    };
    for (option, value) in keyword_arguments(decorator, "dataclass", diagnostics) {
        match (option.as_str(), constant_value(value)) {
            ("eq", Some(Val::Bool(flag))) => record.has_equality = flag,
            ("order", Some(Val::Bool(flag))) => record.has_order = flag,
            ("frozen", Some(Val::Bool(flag))) => record.is_frozen = flag,
            ("slots", Some(Val::Bool(flag))) => record.has_slots = flag,
            // Instances are always printed with their attributes.
            ("repr", Some(_)) => {}
            _ => diagnostics.unsupported_feature(value.offset, &format!("dataclass({option}=…)")),
        }
    }
    if record.has_order && !record.has_equality {
        diagnostics.unsupported_feature(decorator.offset, "dataclass(order=True, eq=False)");
    }
    record
}

fn apply_field_options(field: &mut Field, call: &Expr, diagnostics: &mut Diagnostics) {
    for (option, value) in keyword_arguments(call, "field", diagnostics) {
        match (option.as_str(), constant_value(value)) {
            ("default", _) if field.factory.is_none() => field.default = Some(value.clone()),
            ("default_factory", _) if field.default.is_none() => {
                field.factory = Some(value.clone());
            }
            ("init", Some(Val::Bool(flag))) => field.is_param = flag,
            ("compare", Some(Val::Bool(flag))) => field.is_compared = flag,
            ("repr", Some(_)) => {}
            _ => diagnostics.unsupported_feature(value.offset, &format!("field({option}=…)")),
        }
    }
}

/// Refuses a field that the generated `__init__` cannot treat as CPython's does.
fn check_field(
    field: &Field,
    fields: &[Field],
    record: &Record,
    offset: SourceOffset,
    diagnostics: &mut Diagnostics,
) {
    if let Some(factory) = &field.factory {
        let mut names = Vec::new();
        collect_names(factory, &mut names);
        // The parameter for that field would hide the name.
        if let Some(Field { name, .. }) = fields.iter().find(|field| names.contains(&&*field.name))
        {
            diagnostics.unsupported_feature(factory.offset, &format!("default_factory={name}"));
        }
    } else if record.is_frozen && !field.is_param && field.default.is_none() {
        diagnostics.unsupported_feature(offset, "field(init=False)");
    }
}

/// Refuses the methods that would replace only a part of what makes the class a record.
fn check_methods(class: &ClassDef, record: &Record, diagnostics: &mut Diagnostics) {
    for stmt in &class.body {
        let StmtKind::FunctionDef(def) = &stmt.kind else {
            continue;
        };
        let conflicts = match comparison_of(&def.name) {
            Some(CompareOp::Equal | CompareOp::NotEqual) => record.is_tuple,
            Some(_) => record.is_tuple || record.has_order,
            None => record.is_frozen && def.name == "__init__",
        };
        if conflicts {
            diagnostics.unsupported_feature(def.offset, &format!("{}.{}", class.name, def.name));
        }
    }
}

/// Builds the `__init__` that assigns the fields.
fn initializer(offset: SourceOffset, class_name: &str, fields: Vec<Field>) -> FunctionDef {
    let mut params = vec![("self".to_owned(), None)];
    let mut body = Vec::new();
    for field in fields {
        let name = field.name;
        let param = Expr::identifier(offset, &name);
        let marker = Expr::literal(offset, FACTORY_MARKER);
        let value = match (field.is_param, field.factory, field.default) {
            (true, Some(factory), _) => {
                params.push((name.clone(), Some(marker.clone())));
                // `factory() if name is marker else name`
                let kind =
                    ExprKind::Compare(Box::new(param.clone()), vec![(CompareOp::Is, marker)]);
                let kind = ExprKind::Conditional {
                    condition: Box::new(Expr { offset, kind }),
                    if_true: Box::new(factory.call(Vec::new())),
                    if_false: Box::new(param),
                };
                Expr { offset, kind }
            }
            (true, None, default) => {
                // The class body has already evaluated the default.
                let default = default.map(|default| match constant_value(&default) {
                    Some(_) => default,
                    None => Expr::identifier(default.offset, &name),
                });
                params.push((name.clone(), default));
                param
            }
            (false, Some(factory), _) => factory.call(Vec::new()),
            (false, None, Some(_)) => Expr::identifier(offset, class_name).attribute(&name),
            (false, None, None) => continue,
        };
        let target = Expr::identifier(offset, "self").attribute(&name);
        let kind = StmtKind::Assign(vec![target], value);
        body.push(Stmt { offset, kind });
    }
    FunctionDef {
        name: "__init__".to_owned(),
        offset,
        params,
        keyword_only_count: 0,
        is_variadic: false,
        decorators: Vec::new(),
        body,
    }
}

pub(super) fn defines_method(class: &ClassDef, name: &str) -> bool {
    class
        .body
        .iter()
        .any(|stmt| matches!(&stmt.kind, StmtKind::FunctionDef(def) if def.name == name))
}

/// Returns the options in `function(option=…)`, or none if the function is not called.
fn keyword_arguments<'a>(
    expr: &'a Expr,
    function: &str,
    diagnostics: &mut Diagnostics,
) -> &'a [(String, Expr)] {
    match &expr.kind {
        ExprKind::Call(call) if call.args.is_empty() => &call.keyword_args,
        ExprKind::Call(_) => {
            diagnostics.unsupported_feature(expr.offset, &format!("{function}(…)"));
            &[]
        }
        _ => &[],
    }
}
