//! A value that the session carries for an extension without knowing its type.

use std::any::Any;
use std::fmt::{self, Debug, Formatter};
use std::rc::Rc;

/// A type-erased value that can still be cloned, compared and, in a debug build, printed.
#[derive(Clone)]
pub struct Opaque(Rc<dyn Value>);

trait Value: Any {
    fn equals(&self, other: &dyn Any) -> bool;
    fn print(&self, f: &mut Formatter<'_>) -> fmt::Result;
}

impl<T: Any + Debug + PartialEq> Value for T {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }

    fn print(&self, f: &mut Formatter<'_>) -> fmt::Result {
        // The vtable would otherwise keep `Debug` for all of the extension's types in the first download.
        if cfg!(debug_assertions) {
            self.fmt(f)
        } else {
            f.write_str("..")
        }
    }
}

impl Opaque {
    pub fn new(value: impl Any + Debug + PartialEq) -> Opaque {
        Opaque(Rc::new(value))
    }

    /// Returns the value if it has this type.
    pub fn get<T: Any>(&self) -> Option<&T> {
        let value: &dyn Any = &*self.0;
        value.downcast_ref()
    }
}

impl Debug for Opaque {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        Value::print(&*self.0, f)
    }
}

impl PartialEq for Opaque {
    fn eq(&self, other: &Opaque) -> bool {
        Value::equals(&*self.0, &*other.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_equal_only_with_the_same_type_and_contents() {
        assert_eq!(Opaque::new(1_u8), Opaque::new(1_u8));
        assert_ne!(Opaque::new(1_u8), Opaque::new(2_u8));
        assert_ne!(Opaque::new(1_u8), Opaque::new(1_u16));
        assert_eq!(Opaque::new(1_u8).get(), Some(&1_u8));
    }
}
