//! Declares classes, and compiles their bodies.
//!
//! The node class has exactly one instance per node, so its name evaluates to the node itself and
//! its class attributes are attributes of the node.

use quorate_core::msg;

use super::names::{assigned_names, used_names};
use super::records::defines_method;
use super::{Compiler, Definition};
use crate::ast::{ClassDef, Expr, ExprKind, FunctionDef, SourceOffset, Stmt, StmtKind, Symbol};
use crate::builtins::library::is_special_name;
use crate::bytecode::{ClassIndex, CodeObject, FunctionIndex, Instruction};
use crate::class::{Class, ClassId, ClassKind, MethodKind, comparison_of};
use crate::value::Val;

/// The methods that clients and the simulator call, which identify the node class.
const ENTRY_POINTS: [&str; 4] = ["write", "read", "swap", "start"];

/// The special methods that a class may define, apart from comparisons. The interpreter does not call
/// `__hash__`, nor the last two in the node class.
const SPECIAL_METHODS: [&str; 5] = [
    "__init__",
    "__post_init__",
    "__hash__",
    "__repr__",
    "__str__",
];

/// Returns the names of the node class and of its base classes, most derived first.
///
/// The node class is the one called `Node`, or else the last one with an entry point, or else the
/// last one.
pub(super) fn node_class_names(program: &[Stmt]) -> Vec<&str> {
    let classes: Vec<&ClassDef> = program
        .iter()
        .filter_map(|stmt| match &stmt.kind {
            StmtKind::Class(class) => Some(class),
            _ => None,
        })
        .collect();
    let has_entry_point =
        |class: &ClassDef| ENTRY_POINTS.iter().any(|name| defines_method(class, name));
    let node_class = (0..classes.len()).max_by_key(|index| {
        (
            classes[*index].name == "Node",
            has_entry_point(classes[*index]),
        )
    });
    let base = |index: &usize| {
        let name = classes[*index].bases.first()?.as_identifier()?;
        classes[..*index]
            .iter()
            .position(|class| class.name == name)
    };
    std::iter::successors(node_class, base)
        .map(|index| classes[index].name.as_str())
        .collect()
}

impl Compiler {
    /// Adds a class to the program, and its methods to `definitions`.
    pub(super) fn declare_class<'a>(
        &mut self,
        offset: SourceOffset,
        def: &'a ClassDef,
        is_node_class: bool,
        definitions: &mut Vec<Definition<'a>>,
    ) {
        if self.class_index(&def.name).is_some() {
            self.diagnostics.unsupported(
                offset,
                msg!("python.duplicate_name", name = def.name.as_str()),
            );
        }
        let mut class = self.inherit(def, is_node_class);
        for decorator in &def.decorators {
            match self.referenced_name(decorator).as_deref() {
                Some("dataclasses.dataclass") => {}
                Some("functools.total_ordering") => class.has_total_ordering = true,
                _ => self.unsupported_decorator(decorator),
            }
        }
        let index = ClassIndex(self.program.classes.len() as u16);
        let first_own_function = FunctionIndex(self.program.functions.len() as u16);
        for stmt in &def.body {
            let StmtKind::FunctionDef(method) = &stmt.kind else {
                for name in assigned_names(std::slice::from_ref(stmt)) {
                    self.attributes.push(name.to_owned());
                    let global = self.declare_global(&format!("{}.{name}", def.name));
                    override_member(&mut class.attributes, self.intern(name), global);
                }
                continue;
            };
            let error_count = self.diagnostics.error_count();
            let code = self.declare_method(method, &class);
            let replaced = override_member(&mut class.methods, self.intern(&method.name), code);
            // A setter, which has just been reported, repeats the name of its property.
            if replaced.is_some_and(|replaced| replaced >= first_own_function)
                && self.diagnostics.error_count() == error_count
            {
                self.diagnostics.unsupported(
                    method.offset,
                    msg!("python.duplicate_name", name = method.name.as_str()),
                );
            }
            definitions.push(Definition {
                def: method,
                class: Some(index),
            });
        }
        let is_method = |name: &Symbol| class.methods.iter().any(|(method, _)| method == name);
        for (name, _) in class.attributes.iter().filter(|(name, _)| is_method(name)) {
            let name = self.program.resolve(*name);
            self.diagnostics
                .unsupported(offset, msg!("python.duplicate_name", name = name));
        }
        if is_node_class {
            self.program.methods.clone_from(&class.methods);
        }
        self.program.classes.push(class);
    }

    /// Reserves the function index of a method.
    fn declare_method(&mut self, def: &FunctionDef, class: &Class) -> FunctionIndex {
        let is_node_class = class.kind == ClassKind::Node;
        let mut kind = MethodKind::Instance;
        for decorator in &def.decorators {
            kind = match (kind, decorator.as_identifier()) {
                (MethodKind::Instance, Some("staticmethod")) => MethodKind::Static,
                (MethodKind::Instance, Some("classmethod")) => MethodKind::Class,
                (MethodKind::Instance, Some("property")) => MethodKind::Property,
                _ => {
                    self.unsupported_decorator(decorator);
                    continue;
                }
            };
        }
        let name = def.name.as_str();
        // Nodes are compared by their numbers, and the members of an enum are constants.
        let is_supported = match (class.kind, name) {
            (ClassKind::Enum, "__init__") => false,
            _ if comparison_of(name).is_some() => !is_node_class && !class.is_str_enum,
            _ => !is_special_name(name) || SPECIAL_METHODS.contains(&name),
        };
        if !is_supported {
            self.diagnostics.unsupported_feature(def.offset, name);
        }
        let first_param = def.params.first().map(|(name, _)| name.as_str());
        let has_receiver = match kind {
            MethodKind::Static => name != "__init__",
            MethodKind::Class => first_param.is_some(),
            MethodKind::Instance | MethodKind::Property => first_param == Some("self"),
        };
        if !has_receiver {
            let message = msg!("python.no_self", name = name);
            // Python allows another name for the receiver.
            if first_param.is_some() && !used_names(&def.body).contains(&"self") {
                self.diagnostics.unsupported(def.offset, message);
            } else {
                self.diagnostics.error(def.offset, message);
            }
        }
        if let ("write", [_, _, (value, _), ..], true) = (name, &def.params[..], is_node_class) {
            self.value_param.clone_from(value);
        }
        let is_node_method = is_node_class && kind != MethodKind::Static;
        self.add_code(CodeObject {
            kind,
            is_node_method,
            ..CodeObject::default()
        })
    }

    /// Emits the top-level code that evaluates a class's attributes and its methods' defaults.
    pub(super) fn compile_class_body(&mut self, def: &ClassDef) {
        let class = self
            .class_index(&def.name)
            .expect("every class is declared");
        self.current_class = Some(class);
        self.class_body_names.clear();
        let mut members = Vec::new();
        for stmt in &def.body {
            let (targets, value) = match &stmt.kind {
                StmtKind::Assign(targets, value) => (&targets[..], value),
                StmtKind::AnnAssign(target, _, Some(value)) => {
                    (std::slice::from_ref(target), value)
                }
                StmtKind::FunctionDef(method) => {
                    self.compile_defaults(method);
                    continue;
                }
                StmtKind::Pass | StmtKind::AnnAssign(.., None) | StmtKind::Import(_) => continue,
                StmtKind::Expr(docstring) if matches!(docstring.kind, ExprKind::Literal(_)) => {
                    continue;
                }
                StmtKind::Class(inner) => {
                    self.reject_nested_class(stmt.offset, inner, "class …: class …");
                    continue;
                }
                _ => {
                    self.diagnostics
                        .unsupported(stmt.offset, msg!("python.class_body"));
                    continue;
                }
            };
            let names = assigned_names(std::slice::from_ref(stmt));
            for name in &names {
                self.check_class_attribute(class, name, value);
            }
            let value = if self.program.classes[class.index()].kind == ClassKind::Enum {
                &self.enum_member(class, &targets[0], value, &mut members)
            } else {
                value
            };
            let owner = Expr::identifier(stmt.offset, &def.name);
            let targets = targets
                .iter()
                .map(|target| as_attribute_of(&owner, target))
                .collect();
            self.compile_stmt(&Stmt {
                offset: stmt.offset,
                kind: StmtKind::Assign(targets, value.clone()),
            });
            self.class_body_names
                .extend(names.into_iter().map(str::to_owned));
        }
        self.current_class = None;
    }

    /// Reports a class that is not at the top level, and the unsupported features in its methods.
    pub(super) fn reject_nested_class(
        &mut self,
        offset: SourceOffset,
        def: &ClassDef,
        feature: &str,
    ) {
        self.diagnostics.unsupported_feature(offset, feature);
        for stmt in &def.body {
            if let StmtKind::FunctionDef(method) = &stmt.kind {
                self.compile_closure(method);
            }
        }
    }

    /// Refuses the class attributes that are more than data in CPython: special names, and
    /// functions, which become methods.
    fn check_class_attribute(&mut self, class: ClassIndex, name: &str, value: &Expr) {
        if is_special_name(name) {
            return self.diagnostics.unsupported_feature(value.offset, name);
        }
        let is_function = match &value.kind {
            ExprKind::Lambda(..) => true,
            ExprKind::Identifier(function) => {
                let method = self.program.method_of(ClassId::Defined(class), function);
                method.or(self.function_index(function)).is_some()
            }
            _ => false,
        };
        if is_function && !self.program.classes[class.index()].record.has_field(name) {
            self.diagnostics
                .unsupported_feature(value.offset, &format!("class …: {name} = function"));
        }
    }

    /// Emits code that pushes the value of a class's name.
    pub(super) fn emit_class(&mut self, offset: SourceOffset, class: ClassIndex) {
        if self.program.classes[class.index()].kind == ClassKind::Node {
            self.builder.emit(offset, Instruction::LoadSelf);
        } else {
            self.emit_constant(offset, &Val::Class(ClassId::Defined(class)));
        }
    }

    pub(super) fn class_index(&self, name: &str) -> Option<ClassIndex> {
        let index = self
            .program
            .classes
            .iter()
            .position(|class| *class.name == *name)?;
        Some(ClassIndex(index as u16))
    }

    /// Returns the class whose body, as opposed to one of its methods, is being compiled.
    pub(super) fn class_body(&self) -> Option<ClassIndex> {
        self.current_class
            .filter(|_| self.builder.kind == super::CodeKind::Module)
    }

    /// Returns the class whose body is being compiled, if that has already assigned `name`.
    pub(super) fn class_body_defining(&self, name: &str) -> Option<ClassIndex> {
        self.class_body()
            .filter(|_| self.class_body_names.iter().any(|other| other == name))
    }

    pub(super) fn is_in_node_class(&self) -> bool {
        self.current_class
            .is_some_and(|class| self.program.classes[class.index()].kind == ClassKind::Node)
    }

    /// Matches `self` inside the node class.
    pub(super) fn is_node_self(&self, expr: &Expr) -> bool {
        expr.as_identifier() == Some("self") && self.is_in_node_class()
    }
}

/// Adds a method or attribute, and returns the index of the one that it replaces.
fn override_member<T>(members: &mut Vec<(Symbol, T)>, name: Symbol, index: T) -> Option<T> {
    if let Some((_, existing)) = members.iter_mut().find(|(existing, _)| *existing == name) {
        return Some(std::mem::replace(existing, index));
    }
    members.push((name, index));
    None
}

/// Rewrites each name in an assignment target to `owner.name`.
fn as_attribute_of(owner: &Expr, target: &Expr) -> Expr {
    match &target.kind {
        ExprKind::Identifier(name) => owner.clone().attribute(name),
        ExprKind::Tuple(items) | ExprKind::List(items) => Expr {
            offset: target.offset,
            kind: ExprKind::Tuple(
                items
                    .iter()
                    .map(|item| as_attribute_of(owner, item))
                    .collect(),
            ),
        },
        _ => target.clone(),
    }
}
