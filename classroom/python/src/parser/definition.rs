//! Parses the statements that introduce names: `def`, `class`, `type`, `import`, `global` and
//! `nonlocal`.

use super::Parser;
use crate::ast::{
    ClassDef, CompileResult, Expr, FunctionDef, ImportedName, Param, SourceOffset, Stmt, StmtKind,
};
use crate::builtins::{builtin_value, library};
use crate::lexer::Token;
use crate::value::Val;

impl Parser<'_> {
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
        self.skip_async();
        self.expect_keyword("def")?;
        self.parse_function(decorators).map(StmtKind::FunctionDef)
    }

    /// Parses `type Name = …`. The type is never evaluated.
    pub(super) fn parse_type_alias(&mut self) -> CompileResult<StmtKind> {
        self.advance();
        let offset = self.offset();
        let name = self.parse_identifier()?;
        self.parse_type_params()?;
        self.expect_punct("=")?;
        self.parse_expr()?;
        Ok(bind_type(offset, &name))
    }

    /// Parses a list such as `[T: int, *Ts, **P]`, if there is one, and returns the names in it.
    fn parse_type_params(&mut self) -> CompileResult<Vec<String>> {
        let mut names = Vec::new();
        if self.eat_punct("[") {
            self.parse_list_until("]", |parser| {
                if !parser.eat_punct("*") {
                    parser.eat_punct("**");
                }
                names.push(parser.parse_identifier()?);
                if parser.eat_punct(":") {
                    parser.parse_expr()?;
                }
                parser.parse_default().map(drop)
            })?;
        }
        Ok(names)
    }

    fn parse_class(&mut self, decorators: Vec<Expr>) -> CompileResult<ClassDef> {
        let name = self.parse_identifier()?;
        if self.at_punct("[") {
            self.diagnostics
                .unsupported_feature(self.offset(), &format!("{name}[T]"));
            self.parse_type_params()?;
        }
        let mut bases = Vec::new();
        if self.eat_punct("(") {
            self.parse_list_until(")", |parser| {
                if parser.peek_second() == &Token::Punct("=") {
                    parser
                        .diagnostics
                        .unsupported_feature(parser.offset(), "class …(metaclass=…)");
                    parser.advance();
                    return parser.parse_default().map(drop);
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
        let name = self.parse_identifier()?;
        let mut type_params = self.parse_type_params()?;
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
            let takes_keywords = parser.at_punct("**");
            let Some(name) = parser.parse_parameter_name()? else {
                return Ok(());
            };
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
                && !takes_keywords
                && matches!(params.last(), Some((_, Some(_))))
            {
                parser
                    .diagnostics
                    .unsupported_feature(offset, "def …(*, a=…, b)");
            }
            params.push((name, default));
            Ok(())
        })?;
        if self.eat_punct("->") {
            self.parse_expr()?;
        }
        // The body may use a type parameter, unless an ordinary parameter hides it.
        type_params.retain(|name| params.iter().all(|(param, _)| param != name));
        let bindings = type_params.iter().map(|name| Stmt {
            offset,
            kind: bind_type(offset, name),
        });
        let body = bindings.chain(self.parse_block()?).collect();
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

    /// Parses a parameter's name, and reports any symbol before it. Returns `None` for a symbol alone.
    pub(super) fn parse_parameter_name(&mut self) -> CompileResult<Option<String>> {
        let feature = match self.peek() {
            Token::Punct("*") => "lambda *args",
            Token::Punct("**") => "**kwargs",
            Token::Punct("/") => "def …(…, /)",
            _ => return self.parse_identifier().map(Some),
        };
        self.diagnostics.unsupported_feature(self.offset(), feature);
        self.advance();
        let has_name = matches!(self.peek(), Token::Identifier(_));
        has_name.then(|| self.parse_identifier()).transpose()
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

/// Returns an assignment that makes `name` stand for a type.
fn bind_type(offset: SourceOffset, name: &str) -> StmtKind {
    let alias = Expr::literal(offset, builtin_value(library::TYPE_ALIAS));
    StmtKind::Assign(vec![Expr::identifier(offset, name)], alias)
}
