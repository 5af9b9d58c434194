//! Compiles the AST to bytecode. All names are resolved at compile time, so typos are reported
//! before the program runs.

pub mod body;
pub mod call;
pub mod comprehension;
pub mod expression;
pub mod loops;
pub mod names;
pub mod statement;
pub mod suggest;

use quorate_core::say;

use crate::ast::{At, Def, Expr, ExprKind, Name, Read, Stmt, StmtKind, wrong};
use crate::builtins;
use crate::bytecode::{Code, GIVEN, Program};
use crate::parser::parse;
use crate::value::Val;
use body::Body;
use names::{each_part, each_target};

/// The maximum length of a program, in characters.
pub const LENGTH_MAX: usize = 20_000;

/// Compiles source code to a [`Program`], or returns the first error.
pub fn compile(text: &str) -> Read<Program> {
    if let Some((at, _)) = text.char_indices().nth(LENGTH_MAX) {
        let most = LENGTH_MAX as u32;
        return wrong(At(at as u32), say!("script.long", most = most));
    }
    let parts = Parts::of(parse(text)?)?;
    let mut compiler = Compiler::default();
    compiler.program.text = text.to_owned();
    compiler.declare(&parts)?;
    for (place, (def, is_method)) in parts.defs.iter().enumerate() {
        compiler.program.codes[place] = compiler.function(def, *is_method)?;
    }
    if !parts.rest.is_empty() {
        compiler.module(&parts.rest)?;
    }
    Ok(compiler.finish())
}

/// The top-level items of a program.
#[derive(Default)]
struct Parts {
    /// Function definitions, each with a flag that is true for methods.
    defs: Vec<(Def, bool)>,
    /// The statements outside functions and the class.
    rest: Vec<Stmt>,
}

impl Parts {
    fn of(tree: Vec<Stmt>) -> Read<Parts> {
        let mut parts = Parts::default();
        let mut class: Option<String> = None;
        for stmt in tree {
            match stmt.kind {
                StmtKind::Def(def) => parts.defs.push((def, false)),
                StmtKind::Class(name, body) => {
                    if let Some(first) = class {
                        return wrong(stmt.at, say!("script.one_class", name = first));
                    }
                    class = Some(name);
                    parts.add_methods(body)?;
                }
                _ => parts.rest.push(stmt),
            }
        }
        if !parts.defs.iter().any(|(_, is_method)| *is_method) {
            return wrong(At(0), say!("script.no_class"));
        }
        Ok(parts)
    }

    fn add_methods(&mut self, class: Vec<Stmt>) -> Read<()> {
        for stmt in class {
            match stmt.kind {
                StmtKind::Def(def) => {
                    if def.takes.first().is_none_or(|(name, _)| name != "self") {
                        return wrong(def.at, say!("script.no_self", name = def.name));
                    }
                    self.defs.push((def, true));
                }
                StmtKind::Pass => {}
                StmtKind::Expr(expr) if matches!(expr.kind, ExprKind::Value(_)) => {}
                _ => return wrong(stmt.at, say!("script.class_body")),
            }
        }
        Ok(())
    }
}

#[derive(Default)]
struct Compiler {
    program: Program,
    functions: Vec<(String, u16)>,
    /// The names of all attributes that the program assigns anywhere, and the built-in ones.
    attributes: Vec<String>,
    /// The name of the value parameter of the `write` method. See [`Program::value_at`].
    value: String,
    /// The function being compiled.
    body: Body,
}

impl Compiler {
    /// Declares all functions, attributes and globals up front, so that uses may precede
    /// definitions.
    fn declare(&mut self, parts: &Parts) -> Read<()> {
        self.program.consts.push(Val::None);
        self.program.keywords.push(Vec::new());
        for word in GIVEN {
            self.word(word);
            self.attributes.push(word.to_owned());
        }
        for (place, (def, is_method)) in parts.defs.iter().enumerate() {
            let code = place as u16;
            let name = self.word(&def.name);
            if let ("write", [_, _, (value, _), ..]) = (&*def.name, &def.takes[..]) {
                self.value.clone_from(value);
            }
            let is_there = match is_method {
                true => self.program.method(name).is_some(),
                false => self.functions.iter().any(|(known, _)| *known == def.name),
            };
            if is_there {
                return wrong(def.at, say!("script.twice", name = def.name.as_str()));
            }
            match is_method {
                true => self.program.methods.push((name, code)),
                false => self.functions.push((def.name.clone(), code)),
            }
            self.program.codes.push(Code::default());
            each_target(&def.body, &mut |target| {
                if let ExprKind::Attribute(_, name) = &target.kind {
                    self.attributes.push(name.clone());
                }
            });
        }
        each_target(&parts.rest, &mut |target| {
            if let ExprKind::Name(name) = &target.kind {
                let name = self.word(name);
                if !self.program.globals.contains(&name) {
                    self.program.globals.push(name);
                }
            }
        });
        Ok(())
    }

    fn function(&mut self, def: &Def, is_method: bool) -> Read<Code> {
        self.body = Body::default();
        for (place, (name, usual)) in def.takes.iter().enumerate() {
            if self.body.find(name).is_some() {
                return wrong(def.at, say!("script.twice", name = name.as_str()));
            }
            let word = self.word(name);
            self.body.add_name(name, word);
            if !is_method || place > 0 {
                self.body.code.takes.push(word);
                self.usual(def, usual.as_ref())?;
            }
        }
        self.add_locals(&def.body);
        self.block(&def.body)?;
        let name = self.word(&def.name);
        self.body.code.method = is_method;
        Ok(std::mem::take(&mut self.body).finish(name, def.at))
    }

    /// Records a parameter's default value. Defaults are shared between calls, so they must be
    /// immutable.
    fn usual(&mut self, def: &Def, usual: Option<&Expr>) -> Read<()> {
        let known = &mut self.body.code.usual;
        let Some(usual) = usual else {
            return match known.is_empty() {
                true => Ok(()),
                false => wrong(def.at, say!("script.usual_last")),
            };
        };
        match &usual.kind {
            ExprKind::Value(value) => known.push(value.clone()),
            ExprKind::Tuple(all) if all.is_empty() => known.push(Val::Tuple([].into())),
            _ => return wrong(usual.at, say!("script.usual")),
        }
        Ok(())
    }

    /// Declares every name that `block` assigns as a local variable.
    fn add_locals(&mut self, block: &[Stmt]) {
        each_target(block, &mut |target| self.add_local(target));
    }

    fn add_local(&mut self, target: &Expr) {
        if let ExprKind::Name(name) = &target.kind
            && self.body.find(name).is_none()
        {
            let word = self.word(name);
            self.body.add_name(name, word);
        }
    }

    /// Declares the target of a comprehension in fresh slots, which shadow outer variables until
    /// the comprehension ends.
    fn add_inner(&mut self, target: &Expr) {
        each_part(target, &mut |part| {
            if let ExprKind::Name(name) = &part.kind {
                let word = self.word(name);
                self.body.add_name(name, word);
            }
        });
    }

    fn module(&mut self, rest: &[Stmt]) -> Read<()> {
        self.body = Body::default();
        self.body.is_module = true;
        self.block(rest)?;
        let name = self.word("program");
        let code = std::mem::take(&mut self.body).finish(name, At(0));
        self.program.module = Some(self.add_code(code));
        Ok(())
    }

    fn finish(mut self) -> Program {
        self.program.codes.iter_mut().for_each(Code::find_live);
        let starts = ["start", "__init__"].map(|word| self.program.method_named(word));
        self.program.start = starts.into_iter().flatten().next();
        self.program
    }

    fn add_code(&mut self, code: Code) -> u16 {
        self.program.codes.push(code);
        self.program.codes.len() as u16 - 1
    }

    fn word(&mut self, word: &str) -> Name {
        self.program.named(word).unwrap_or_else(|| {
            self.program.words.push(word.into());
            Name(self.program.words.len() as u16 - 1)
        })
    }

    /// Returns the index of `value` in the constant pool, adding it if necessary.
    fn constant(&mut self, value: &Val) -> u16 {
        let consts = &mut self.program.consts;
        let known = consts.iter().position(|it| it == value);
        let place = known.unwrap_or_else(|| {
            consts.push(value.clone());
            consts.len() - 1
        });
        place as u16
    }

    fn is_method(&self, name: &str) -> bool {
        self.program.method_named(name).is_some()
    }

    /// Returns the names of the program's methods and of all built-in methods.
    fn methods(&self) -> impl Iterator<Item = &str> {
        let own = self.program.methods.iter();
        own.map(|(name, _)| self.program.name(*name))
            .chain(builtins::methods())
    }
}
