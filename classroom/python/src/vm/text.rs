//! Conversion of values to text.

use super::{RuntimeResult, Vm};
use crate::builtins::number::overflow_error;
use crate::builtins::strings::expect_str;
use crate::error::ErrorKind;
use crate::value::{BoundedString, MAX_COLLECTION_LEN, MAX_DISPLAY_LEN, Val};

/// A string that the program is building.
#[derive(Default)]
pub(crate) struct Text {
    pub string: String,
    /// Whether a part of it is not known, which makes it a [`Val::Description`].
    pub is_description: bool,
}

impl Text {
    pub(crate) fn push(&mut self, other: &Text) {
        self.string.push_str(&other.string);
        self.is_description |= other.is_description;
    }
}

impl From<String> for Text {
    fn from(string: String) -> Text {
        Text {
            string,
            is_description: false,
        }
    }
}

impl Vm<'_> {
    /// Evaluates `repr(val)` if `quoted` is set, and `str(val)` otherwise.
    pub(crate) fn text_of(&mut self, val: &Val, quoted: bool) -> RuntimeResult<Text> {
        let mut formatter = BoundedString::new(&self.heap, MAX_COLLECTION_LEN);
        formatter.program = Some(self.program);
        self.format(&mut formatter, val, quoted)?;
        let mut text = Text {
            string: formatter.text,
            is_description: formatter.unknown.is_some(),
        };
        let calls = formatter.calls;
        let mut inserted_len = 0;
        for call in calls {
            let result = self.call_text_method(&Val::Function(call.method), call.receiver)?;
            let part = if let Val::Description(part) = &result {
                text.is_description = true;
                part
            } else {
                expect_str(self, &result)?
            };
            self.charge_copies(part.len())?;
            text.string.insert_str(call.position + inserted_len, part);
            inserted_len += part.len();
        }
        Ok(text)
    }

    /// Calls `__str__` or `__repr__`. If that uses an unsupported feature, the text is not known, and the
    /// attributes stand in for it. The program can then print it, but not depend on it.
    fn call_text_method(&mut self, method: &Val, receiver: Val) -> RuntimeResult<Val> {
        let offset = self.offset;
        match self.call_sync(method, vec![receiver.clone()]) {
            Err(error) if error.kind == ErrorKind::Unsupported => {
                self.offset = offset;
                Ok(Val::Description(self.display(&receiver).into()))
            }
            result => result,
        }
    }

    /// Returns a string with the `str` of each part.
    pub(crate) fn concatenate(&mut self, parts: &[Val]) -> RuntimeResult<Val> {
        let mut joined = Text::default();
        for part in parts {
            joined.push(&self.text_of(part, false)?);
        }
        self.new_text(&joined)
    }

    pub(crate) fn new_text(&self, text: &Text) -> RuntimeResult<Val> {
        Ok(match self.new_str(&text.string)? {
            Val::Str(string) if text.is_description => Val::Description(string),
            string => string,
        })
    }

    /// Like [`Self::text_of`], for the interpreter's own use. It runs none of the program's methods, and
    /// refuses a value that is not known.
    pub(crate) fn stringify(&self, val: &Val, quoted: bool) -> RuntimeResult<String> {
        let mut formatter = BoundedString::new(&self.heap, MAX_COLLECTION_LEN);
        self.format(&mut formatter, val, quoted)?;
        if let Some(unknown) = &formatter.unknown {
            self.check_known(unknown)?;
        }
        Ok(formatter.text)
    }

    /// Returns the text of `val`, truncated for display.
    pub(crate) fn display(&self, val: &Val) -> String {
        let mut formatter = BoundedString::new(&self.heap, MAX_DISPLAY_LEN);
        formatter.push(val, false);
        self.charge_scan(formatter.scanned_len);
        formatter.into_display()
    }

    fn format(
        &self,
        formatter: &mut BoundedString<'_>,
        val: &Val,
        quoted: bool,
    ) -> RuntimeResult<()> {
        formatter.push(val, quoted);
        self.charge_scan(formatter.scanned_len);
        self.charge_allocation(formatter.text.len())?;
        if formatter.unknown == Some(Val::LargeInt) {
            return Err(overflow_error());
        }
        Ok(())
    }
}
