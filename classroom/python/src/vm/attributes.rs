//! Reading and assigning the attributes of nodes, instances and classes.

use std::rc::Rc;

use super::{RuntimeResult, Vm};
use crate::ast::Symbol;
use crate::builtins::has_method;
use crate::builtins::library::is_unsupported_attribute;
use crate::builtins::reflection::builtin_type_name;
use crate::builtins::sets::has_hashable_type;
use crate::bytecode::{DISK, FunctionIndex, ID};
use crate::class::{ClassId, ClassKind, Instance, MethodKind};
use crate::error::{VmError, unsupported, vm_error};
use crate::value::{Obj, Val, as_instance};

impl Vm<'_> {
    pub(crate) fn get_attribute(&mut self, object: &Val, name: Symbol) -> RuntimeResult<Val> {
        let attribute = self.find_attribute(object, name)?;
        attribute.ok_or_else(|| self.missing_attribute(object, self.program.resolve(name)))
    }

    /// Returns an attribute or a bound method, or `None` if the object has neither.
    pub(crate) fn find_attribute(
        &mut self,
        object: &Val,
        name: Symbol,
    ) -> RuntimeResult<Option<Val>> {
        if let Some(val) = self.stored_attribute(object, name) {
            return Ok(Some(val));
        }
        let code = self.local_method(object, name);
        if let Some(code) =
            code.filter(|code| self.program.code(*code).kind == MethodKind::Property)
        {
            let args = match object {
                Val::Node(_) => Vec::new(),
                Val::Class(_) => return Err(unsupported("Class.property")),
                _ => vec![object.clone()],
            };
            return self.call_sync(&Val::Function(code), args).map(Some);
        }
        if code.is_none()
            && !matches!(object, Val::RpcTargets(..))
            && !has_method(self, object, self.program.resolve(name))
        {
            return Ok(None);
        }
        self.check_nested_size(Val::BoundMethod(Rc::new((object.clone(), name))))
            .map(Some)
    }

    /// Returns the value of a data attribute, falling back to the object's class.
    pub(super) fn stored_attribute(&self, object: &Val, name: Symbol) -> Option<Val> {
        self.charge_member_search(object);
        let name_str = self.program.resolve(name);
        let own = match (object, name_str) {
            (Val::Node(node), _) if name == ID => Some(Val::Int(i64::from(*node) + 1)),
            (Val::Node(node), _) if *node != self.me => None,
            (Val::Node(_), _) if name == DISK => Some(Val::Ref(0)),
            (Val::Node(_), _) => {
                let attributes = &self.volatile.attributes;
                let index = attributes.binary_search_by_key(&name, |(name, _)| *name);
                index.ok().map(|index| attributes[index].1.clone())
            }
            (Val::EnumMember(member), "name") => Some(Val::Str(member.name.clone())),
            (Val::EnumMember(member), "value") => Some(member.value.clone()),
            (Val::Class(class), "__name__") => {
                Some(Val::Str(Instance::new(self.program, *class).class_name))
            }
            _ => as_instance(&self.heap, object)
                .and_then(|instance| instance.get(name_str))
                .cloned(),
        };
        own.or_else(|| self.class_attribute(self.class_of(object)?, name_str))
    }

    pub(super) fn class_attribute(&self, class: ClassId, name: &str) -> Option<Val> {
        let global = self.program.class_attribute(class, name)?;
        Some(self.volatile.globals[global.index()].clone()).filter(|val| *val != Val::Unbound)
    }

    /// Returns the class in which the attributes of an instance, enum member or class are found.
    pub(crate) fn class_of(&self, object: &Val) -> Option<ClassId> {
        match object {
            Val::Class(class) => Some(*class),
            Val::EnumMember(member) => Some(member.class),
            _ => as_instance(&self.heap, object).map(|instance| instance.class),
        }
    }

    /// Returns whether `class` is `ancestor` or derives from it, and charges for each class passed.
    pub(crate) fn is_subclass(&self, class: ClassId, ancestor: ClassId) -> bool {
        let mut ancestors = self.program.ancestors(class).inspect(|_| self.add_work(1));
        ancestors.any(|class| class == ancestor)
    }

    /// Charges for finding a name among the attributes of `object` and the members of its class.
    pub(super) fn charge_member_search(&self, object: &Val) {
        let class = self
            .class_of(object)
            .and_then(|class| self.program.class(class));
        let member_count = class.map_or(0, |class| class.methods.len() + class.attributes.len());
        let name_count = as_instance(&self.heap, object).map_or(0, |instance| instance.names.len());
        self.charge_loop(member_count + name_count);
    }

    /// Returns the function index of a method of this node, a helper class or one of its instances.
    pub(super) fn local_method(&self, object: &Val, name: Symbol) -> Option<FunctionIndex> {
        self.charge_member_search(object);
        match object {
            Val::Node(node) if *node == self.me => self.program.method(name),
            _ => self
                .program
                .method_of(self.class_of(object)?, self.program.resolve(name)),
        }
    }

    pub(super) fn method_kind(&self, object: &Val, name: Symbol) -> Option<MethodKind> {
        Some(self.program.code(self.local_method(object, name)?).kind)
    }

    /// Returns whether an attribute that is missing here may exist in CPython.
    pub(crate) fn may_have_attribute_in_cpython(&self, object: &Val, name: &str) -> bool {
        let kind = as_instance(&self.heap, object).map(|instance| instance.kind);
        let type_name = match (object, kind) {
            (Val::Builtin(_), _) => return true,
            (Val::Node(_), _) if self.program.method_named(name).is_some() => return true,
            (Val::EnumMember(member), _)
                if member.is_str && is_unsupported_attribute(Some("str"), name) =>
            {
                return true;
            }
            (Val::EnumMember(_), _) => "Enum",
            (_, Some(ClassKind::Exception)) => "Exception",
            (_, Some(ClassKind::NamedTuple)) => "namedtuple",
            _ => builtin_type_name(self, object).unwrap_or_default(),
        };
        is_unsupported_attribute(Some(type_name), name)
    }

    pub(crate) fn missing_attribute(&self, object: &Val, name: &str) -> VmError {
        match object {
            Val::Builtin(function) => unsupported(&format!("{}.{name}", function.name())),
            _ if self.may_have_attribute_in_cpython(object, name) => {
                unsupported(&format!(".{name}"))
            }
            Val::Node(node) if *node == self.me => {
                vm_error!(AttributeError, "python.not_set", name = name)
            }
            Val::Node(_) => vm_error!(AttributeError, "python.remote_attribute", name = name),
            _ => vm_error!(
                AttributeError,
                "python.no_attribute",
                type_name = self.type_name(object),
                name = name
            ),
        }
    }

    pub(super) fn set_attribute(
        &mut self,
        object: &Val,
        name: Symbol,
        val: Val,
    ) -> RuntimeResult<()> {
        let name_str = self.program.resolve(name);
        self.check_writable(object, name)?;
        match object {
            Val::Node(node) if *node != self.me => {
                return Err(self.missing_attribute(object, name_str));
            }
            Val::Node(_) if name == DISK => {
                return Err(vm_error!(AttributeError, "python.assign_to_disk"));
            }
            Val::Node(_) if name == ID => {
                return Err(vm_error!(AttributeError, "python.assign_to_id"));
            }
            Val::Node(_) => {
                let attributes = &mut self.volatile.attributes;
                match attributes.binary_search_by_key(&name, |(name, _)| *name) {
                    Ok(index) => attributes[index].1 = val,
                    Err(index) => attributes.insert(index, (name, val)),
                }
            }
            Val::Class(class) => self.set_class_attribute(*class, name_str, val)?,
            Val::Ref(address) if as_instance(&self.heap, object).is_some() => {
                let name = self.program.shared_name(name);
                if let Obj::Instance(instance) = self.object_mut(*address) {
                    instance.set(name, val);
                }
            }
            Val::Function(_) | Val::Closure(_) | Val::Builtin(_) | Val::EnumMember(_) => {
                return Err(unsupported(&format!("….{name_str} = …")));
            }
            _ => {
                return Err(vm_error!(
                    AttributeError,
                    "python.no_attributes",
                    type_name = self.type_name(object)
                ));
            }
        }
        Ok(())
    }

    /// Rejects an assignment to a property, to a frozen record once `__init__` has set the field, or
    /// to an attribute that has no slot.
    fn check_writable(&self, object: &Val, name: Symbol) -> RuntimeResult<()> {
        let name_str = self.program.resolve(name);
        let mut is_read_only = self.method_kind(object, name) == Some(MethodKind::Property);
        if let Some(instance) = as_instance(&self.heap, object)
            && let Some(record) = self.program.record(instance.class)
            && record.is_frozen
        {
            // CPython allows this in some subclasses.
            if !record.has_field(name_str) {
                return Err(unsupported(&format!(
                    "{}(…).{name_str} = …",
                    instance.class_name
                )));
            }
            is_read_only |= instance.get(name_str).is_some();
        }
        if let Some(instance) = as_instance(&self.heap, object)
            && let Some(class) = self.program.class(instance.class)
            && class.record.has_slots
            && class.base.is_none()
            && !class.record.has_field(name_str)
        {
            return Err(vm_error!(
                AttributeError,
                "python.no_attribute",
                type_name = self.type_name(object),
                name = name_str
            ));
        }
        if is_read_only {
            return Err(vm_error!(
                AttributeError,
                "python.read_only",
                name = name_str
            ));
        }
        Ok(())
    }

    fn set_class_attribute(&mut self, class: ClassId, name: &str, val: Val) -> RuntimeResult<()> {
        let program = self.program;
        let refusal = || unsupported(&format!("Class.{name} = …"));
        let definition = program.class(class).ok_or_else(refusal)?;
        let global = program.class_attribute(class, name).ok_or_else(refusal)?;
        // An inherited attribute has no global of its own.
        let inherited = definition
            .base
            .and_then(|base| program.class_attribute(base, name));
        let is_enum_member =
            definition.kind == ClassKind::Enum && self.class_attribute(class, name).is_some();
        if inherited == Some(global) || is_enum_member {
            return Err(refusal());
        }
        let record = &definition.record;
        if record.has_field(name) && !record.is_tuple && !has_hashable_type(self, &val) {
            return Err(vm_error!(
                Unsupported,
                "python.mutable_default",
                name = name
            ));
        }
        self.volatile.globals[global.index()] = val;
        Ok(())
    }
}
