//! Classes and their instances.
//!
//! A program has one *node class*, which every node runs, and any number of *helper classes*. All
//! are defined at the top level, so their methods are known at compile time.

use std::rc::Rc;

use crate::ast::{CompareOp, Symbol};
use crate::bytecode::{ClassIndex, FunctionIndex, GlobalIndex, Program};
use crate::error::ExceptionType;
use crate::value::Val;
use crate::vm::RuntimeError;

/// The special method of each comparison, in the order in which `total_ordering` prefers them.
pub(crate) const COMPARISON_METHODS: [(CompareOp, &str); 6] = [
    (CompareOp::Less, "__lt__"),
    (CompareOp::LessOrEqual, "__le__"),
    (CompareOp::Greater, "__gt__"),
    (CompareOp::GreaterOrEqual, "__ge__"),
    (CompareOp::Equal, "__eq__"),
    (CompareOp::NotEqual, "__ne__"),
];

/// Returns the comparison that a special method such as `__lt__` implements.
pub(crate) fn comparison_of(method: &str) -> Option<CompareOp> {
    let (comparison, _) = COMPARISON_METHODS
        .iter()
        .find(|(_, name)| *name == method)?;
    Some(*comparison)
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ClassId {
    Exception(ExceptionType),
    Defined(ClassIndex),
}

/// Determines how instances are compared and displayed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ClassKind {
    /// The node class or one of its base classes. Its only instance is the node itself.
    Node,
    Plain,
    NamedTuple,
    Enum,
    Exception,
}

/// The effect of a method's decorator.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum MethodKind {
    #[default]
    Instance,
    Static,
    Class,
    Property,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Class {
    pub name: Rc<str>,
    pub base: Option<ClassId>,
    pub kind: ClassKind,
    /// The function of each method, including inherited ones.
    pub methods: Vec<(Symbol, FunctionIndex)>,
    /// The hidden global that stores each class attribute, including inherited ones. The node class
    /// stores its attributes on the node instead.
    pub attributes: Vec<(Symbol, GlobalIndex)>,
    /// The default, without fields, unless this is a dataclass, a named tuple or a subclass of one.
    pub record: Record,
    /// Whether `total_ordering` derives the missing comparison methods.
    pub has_total_ordering: bool,
    pub is_hashable: bool,
    /// Whether this derives from `StrEnum`.
    pub is_str_enum: bool,
}

/// The fields and options of a dataclass or a named tuple.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Record {
    pub fields: Vec<Rc<str>>,
    /// The fields that equality and order depend on, in order of significance.
    pub compared_fields: Vec<Rc<str>>,
    /// The fields that a dataclass passes to `__init__`, or `None` for any other class.
    pub init_fields: Option<Vec<Rc<str>>>,
    pub has_equality: bool,
    pub has_order: bool,
    /// Whether only the generated `__init__` may assign attributes.
    pub is_frozen: bool,
    /// Whether an instance can have no attributes other than the fields, unless it is of a subclass.
    pub has_slots: bool,
    pub is_tuple: bool,
}

impl Record {
    pub(crate) fn has_field(&self, name: &str) -> bool {
        self.fields.iter().any(|field| **field == *name)
    }
}

/// An instance of a helper class or an exception.
///
/// It repeats the name and kind of its class, so that it can be displayed without the program.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Instance {
    pub class: ClassId,
    pub class_name: Rc<str>,
    pub kind: ClassKind,
    /// The attribute names in order of assignment, parallel to `values`.
    pub names: Vec<Rc<str>>,
    pub values: Vec<Val>,
    /// For an exception raised by the interpreter, the error to report if it is raised again.
    pub origin: Option<Rc<RuntimeError>>,
}

impl Instance {
    pub(crate) fn new(program: &Program, class: ClassId) -> Instance {
        let (class_name, kind) = match class {
            ClassId::Exception(exception) => (exception.name().into(), ClassKind::Exception),
            ClassId::Defined(index) => {
                let class = &program.classes[index.index()];
                (class.name.clone(), class.kind)
            }
        };
        Instance {
            class,
            class_name,
            kind,
            names: Vec::new(),
            values: Vec::new(),
            origin: None,
        }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&Val> {
        self.position(name).map(|index| &self.values[index])
    }

    pub(crate) fn set(&mut self, name: &Rc<str>, val: Val) {
        if let Some(index) = self.position(name) {
            self.values[index] = val;
        } else {
            self.names.push(name.clone());
            self.values.push(val);
        }
    }

    fn position(&self, name: &str) -> Option<usize> {
        self.names.iter().position(|existing| **existing == *name)
    }
}

/// A member of an enumeration, such as `Role.LEADER`.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct EnumMember {
    pub class: ClassId,
    pub class_name: Rc<str>,
    pub name: Rc<str>,
    pub value: Val,
    /// Whether this is a member of a `StrEnum`, which can be used as its value.
    pub is_str: bool,
}

impl Program {
    /// Returns the definition of a class, or `None` for a built-in one.
    pub(crate) fn class(&self, class: ClassId) -> Option<&Class> {
        match class {
            ClassId::Exception(_) => None,
            ClassId::Defined(index) => Some(&self.classes[index.index()]),
        }
    }

    pub(crate) fn record(&self, class: ClassId) -> Option<&Record> {
        Some(&self.class(class)?.record)
    }

    pub(crate) fn method_of(&self, class: ClassId, name: &str) -> Option<FunctionIndex> {
        self.find_member(&self.class(class)?.methods, name)
    }

    /// Returns the global that stores a class attribute.
    pub(crate) fn class_attribute(&self, class: ClassId, name: &str) -> Option<GlobalIndex> {
        self.find_member(&self.class(class)?.attributes, name)
    }

    fn find_member<T: Copy>(&self, members: &[(Symbol, T)], name: &str) -> Option<T> {
        let (_, index) = members
            .iter()
            .find(|(symbol, _)| self.resolve(*symbol) == name)?;
        Some(*index)
    }

    /// Returns `class`, followed by its base classes from the nearest on.
    pub(crate) fn ancestors(&self, class: ClassId) -> impl Iterator<Item = ClassId> {
        let base = |class: &ClassId| match *class {
            ClassId::Exception(exception) => exception.base().map(ClassId::Exception),
            ClassId::Defined(index) => self.classes[index.index()].base,
        };
        std::iter::successors(Some(class), base)
    }
}
