//! Parses the statements that introduce names: `def`, `class`, `import`, `global` and `nonlocal`.

use super::Parser;
use crate::ast::{
    ClassDef, CompileResult, Expr, FunctionDef, ImportedName, Param, StmtKind, unsupported_feature,
};
use crate::lexer::Token;
use crate::value::Val;

impl Parser {
    /// Parses a function or class definition and its decorators.
    pub(super) fn parse_definition(&mut self) -> CompileResult<StmtKind> {
        let mut decorators = Vec::new();
        while self.eat_punct("@") {
            decorators.push(self.parse_expr()?);
            if self.peek() == &Token::Newline {
                self.advance();
            }
        }
        if self.eat_keyword("class") {
            return self.parse_class(decorators).map(StmtKind::Class);
        }
        self.expect_keyword("def")?;
        self.parse_function(decorators).map(StmtKind::FunctionDef)
    }

    /// Parses the name of a class or a function.
    fn parse_defined_name(&mut self) -> CompileResult<String> {
        let name = self.parse_identifier()?;
        if self.at_punct("[") {
            return unsupported_feature(self.offset(), &format!("{name}[T]"));
        }
        Ok(name)
    }

    fn parse_class(&mut self, decorators: Vec<Expr>) -> CompileResult<ClassDef> {
        let name = self.parse_defined_name()?;
        let mut bases = Vec::new();
        if self.eat_punct("(") {
            self.parse_list_until(")", |parser| {
                if parser.peek_second() == &Token::Punct("=") {
                    return unsupported_feature(parser.offset(), "class …(metaclass=…)");
                }
                bases.push(parser.parse_expr()?);
                Ok(())
            })?;
        }
        let outer_class = self.class_name.replace(name.clone());
        let body = self.parse_block()?;
        self.class_name = outer_class;
        Ok(ClassDef {
            name,
            bases,
            decorators,
            body,
        })
    }

    /// Parses a function after its `def`. Type annotations are accepted and ignored.
    fn parse_function(&mut self, decorators: Vec<Expr>) -> CompileResult<FunctionDef> {
        let offset = self.offset();
        let name = self.parse_defined_name()?;
        self.expect_punct("(")?;
        let mut params: Vec<Param> = Vec::new();
        let mut star_position = None;
        let mut is_variadic = false;
        self.parse_list_until(")", |parser| {
            if star_position.is_none()
                && parser.peek_second() == &Token::Punct(",")
                && parser.eat_punct("*")
            {
                star_position = Some(params.len());
                return Ok(());
            }
            let is_starred = star_position.is_none() && parser.eat_punct("*");
            let name = parser.parse_parameter_name()?;
            if parser.eat_punct(":") {
                parser.parse_expr()?;
            }
            if is_starred {
                params.push((name, Some(Expr::literal(offset, Val::Tuple([].into())))));
                star_position = Some(params.len());
                is_variadic = true;
                return Ok(());
            }
            let default = parser.parse_default()?;
            if star_position.is_some()
                && default.is_none()
                && matches!(params.last(), Some((_, Some(_))))
            {
                return unsupported_feature(offset, "def …(*, a=…, b)");
            }
            params.push((name, default));
            Ok(())
        })?;
        if self.eat_punct("->") {
            self.parse_expr()?;
        }
        let body = self.parse_block()?;
        Ok(FunctionDef {
            name,
            offset,
            keyword_only_count: star_position.map_or(0, |position| params.len() - position),
            is_variadic,
            params,
            decorators,
            body,
        })
    }

    pub(super) fn parse_parameter_name(&mut self) -> CompileResult<String> {
        match self.peek() {
            Token::Punct("*") => unsupported_feature(self.offset(), "lambda *args"),
            Token::Punct("**") => unsupported_feature(self.offset(), "**kwargs"),
            Token::Punct("/") => unsupported_feature(self.offset(), "def …(…, /)"),
            _ => self.parse_identifier(),
        }
    }

    /// Parses the `= value` that may follow a parameter.
    pub(super) fn parse_default(&mut self) -> CompileResult<Option<Expr>> {
        self.eat_punct("=").then(|| self.parse_expr()).transpose()
    }

    /// Parses `import a, b as c` or `from a import b, c as d`. The name `*` is kept as it is.
    pub(super) fn parse_import(&mut self) -> CompileResult<StmtKind> {
        let prefix = if self.eat_keyword("from") {
            self.parse_dotted_name()? + "."
        } else {
            String::new()
        };
        self.expect_keyword("import")?;
        let is_parenthesized = self.eat_punct("(");
        let mut names = Vec::new();
        while !self.at_punct(")") {
            let name = if self.eat_punct("*") {
                "*".to_owned()
            } else {
                self.parse_dotted_name()?
            };
            let (local, name) = if self.eat_keyword("as") {
                (self.parse_identifier()?, &*name)
            } else {
                // `import a.b` binds `a`.
                let package = name.split('.').next().unwrap_or_default();
                (package.to_owned(), package)
            };
            let qualified = format!("{prefix}{name}");
            names.push(ImportedName { local, qualified });
            if !self.eat_punct(",") {
                break;
            }
        }
        if is_parenthesized {
            self.expect_punct(")")?;
        }
        Ok(StmtKind::Import(names))
    }

    fn parse_dotted_name(&mut self) -> CompileResult<String> {
        let mut parts = vec![self.parse_identifier()?];
        while self.eat_punct(".") {
            parts.push(self.parse_identifier()?);
        }
        Ok(parts.join("."))
    }

    /// Parses `global` or `nonlocal` and returns the names that follow.
    pub(super) fn parse_declared_names(&mut self) -> CompileResult<Vec<String>> {
        self.advance();
        let mut names = vec![self.parse_identifier()?];
        while self.eat_punct(",") {
            names.push(self.parse_identifier()?);
        }
        Ok(names)
    }
}
