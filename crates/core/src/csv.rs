//! Writes CSV as specified by RFC 4180.

/// Appends a row to `csv`, quoting the fields that need it.
pub fn push_row(csv: &mut String, fields: impl IntoIterator<Item = impl AsRef<str>>) {
    for (index, field) in fields.into_iter().enumerate() {
        if index > 0 {
            csv.push(',');
        }
        let field = field.as_ref();
        if field.contains([',', '"', '\r', '\n']) {
            csv.push_str(&format!("\"{}\"", field.replace('"', "\"\"")));
        } else {
            csv.push_str(field);
        }
    }
    csv.push_str("\r\n");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_fields_with_special_characters_are_quoted() {
        let mut csv = String::new();
        push_row(&mut csv, ["", "x = 7", "a, b"]);
        push_row(&mut csv, ["\"a\"", "a\nb", ""]);
        assert_eq!(csv, ",x = 7,\"a, b\"\r\n\"\"\"a\"\"\",\"a\nb\",\r\n");
    }
}
