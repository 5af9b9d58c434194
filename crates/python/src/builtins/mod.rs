//! Built-in functions, methods and operators.
//!
//! A built-in method is a function that takes its receiver as the first argument.

pub mod dicts;
pub mod format;
pub mod general;
pub mod index;
pub mod lists;
pub mod nodes;
pub mod number;
pub mod operators;
pub mod sets;
pub mod sorting;
pub mod strings;

use quorate_core::say;

use crate::ast::Name;
use crate::value::{Obj, Val};
use crate::vm::{Checked, Machine};

/// The signature and implementation of a built-in function or method.
pub struct Builtin {
    name: &'static str,
    /// Bounds on the number of positional arguments, excluding the receiver.
    least: usize,
    most: usize,
    /// The accepted keyword arguments.
    named: &'static [&'static str],
    run: Run,
}

type Run = fn(&mut Machine<'_>, &Given) -> Checked<Val>;

/// The arguments of a call to a built-in, already checked against its signature.
pub struct Given {
    args: Vec<Val>,
    named: Vec<(&'static str, Val)>,
}

impl Given {
    fn first(&self) -> &Val {
        &self.args[0]
    }

    fn second(&self) -> &Val {
        &self.args[1]
    }

    fn named(&self, name: &str) -> Option<&Val> {
        let (_, val) = self.named.iter().find(|(known, _)| *known == name)?;
        Some(val)
    }
}

const fn row(
    name: &'static str,
    least: usize,
    most: usize,
    named: &'static [&'static str],
    run: Run,
) -> Builtin {
    Builtin {
        name,
        least,
        most,
        named,
        run,
    }
}

const ANY: usize = usize::MAX;

static FUNCTIONS: [Builtin; 31] = [
    row("ask", 1, 1, &["within"], nodes::ask),
    row("random", 2, 2, &[], nodes::random),
    row("decide", 1, 2, &[], nodes::decide),
    row("lead", 1, 1, &[], nodes::lead),
    row("print", 0, ANY, &["sep", "end"], general::print),
    row("len", 1, 1, &[], general::len),
    row("range", 1, 3, &[], general::range),
    row("sum", 1, 2, &[], general::sum),
    row("any", 1, 1, &[], general::any),
    row("all", 1, 1, &[], general::all),
    row("bool", 0, 1, &[], general::bool),
    row("str", 0, 1, &[], general::str),
    row("repr", 1, 1, &[], general::repr),
    row("list", 0, 1, &[], general::list),
    row("tuple", 0, 1, &[], general::tuple),
    row("set", 0, 1, &[], sets::set),
    row("dict", 0, 1, &[], dicts::dict),
    row("enumerate", 1, 2, &["start"], general::enumerate),
    row("zip", 0, ANY, &[], general::zip),
    row("reversed", 1, 1, &[], general::reversed),
    row("map", 2, 2, &[], general::map),
    row("filter", 2, 2, &[], general::filter),
    row("abs", 1, 1, &[], number::abs),
    row("int", 0, 1, &[], number::int),
    row("float", 0, 1, &[], number::float),
    row("round", 1, 2, &[], number::round),
    row("max", 1, ANY, &["key", "default"], sorting::max),
    row("min", 1, ANY, &["key", "default"], sorting::min),
    row("sorted", 1, 1, &["key", "reverse"], sorting::sorted),
    row("divmod", 2, 2, &[], number::divmod),
    row("pow", 2, 2, &[], number::pow),
];

/// A built-in function, identified by its index in the table of functions.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Function(u8);

impl Function {
    pub fn named(word: &str) -> Option<Function> {
        let place = FUNCTIONS.iter().position(|it| it.name == word)?;
        Some(Function(place as u8))
    }
}

/// Returns the names of all built-in functions, including `sleep`, which compiles to an
/// instruction.
pub fn functions<'a>() -> impl Iterator<Item = &'a str> {
    FUNCTIONS.iter().map(|it| it.name).chain(["sleep"])
}

/// Returns the names of all built-in methods.
pub fn methods<'a>() -> impl Iterator<Item = &'a str> {
    let tables = [
        lists::METHODS,
        lists::FIXED,
        dicts::METHODS,
        sets::METHODS,
        strings::METHODS,
    ];
    tables.into_iter().flatten().map(|it| it.name)
}

/// Calls a built-in function. `names` are the keywords of the trailing arguments.
pub fn call(
    m: &mut Machine<'_>,
    function: Function,
    args: Vec<Val>,
    names: &[Name],
) -> Checked<Val> {
    run(m, &FUNCTIONS[usize::from(function.0)], args, names, 0)
}

/// Calls a built-in method. Methods of nodes are dispatched by the VM instead.
pub fn method(
    m: &mut Machine<'_>,
    of: Val,
    name: Name,
    mut args: Vec<Val>,
    names: &[Name],
) -> Checked<Val> {
    let methods = methods_of(m, &of);
    let word = m.program.name(name);
    let Some(method) = methods.iter().find(|it| it.name == word) else {
        let is_several = matches!(of, Val::Tuple(_) | Val::Ref(_));
        return Err(match is_several && m.program.method(name).is_some() {
            true => say!("script.ask_several", name = word),
            false => say!("script.has_no", what = m.kind(&of), name = word),
        });
    };
    args.insert(0, of);
    run(m, method, args, names, 1)
}

/// Returns whether the value has a built-in method with this name.
pub fn has_method(m: &Machine<'_>, of: &Val, name: Name) -> bool {
    let word = m.program.name(name);
    methods_of(m, of).iter().any(|it| it.name == word)
}

fn methods_of(m: &Machine<'_>, of: &Val) -> &'static [Builtin] {
    match of {
        Val::Text(_) => strings::METHODS,
        Val::Tuple(_) | Val::Range(..) => lists::FIXED,
        Val::Ref(at) => match &m.heap[*at as usize] {
            Obj::List(_) => lists::METHODS,
            Obj::Answers(_) => lists::FIXED,
            Obj::Dict(_) => dicts::METHODS,
            Obj::Set(_) => sets::METHODS,
            Obj::Free => &[],
        },
        _ => &[],
    }
}

/// Checks the arguments against the signature and runs the built-in. The first `own` arguments are
/// implicit (the receiver) and are not counted.
fn run(
    m: &mut Machine<'_>,
    it: &Builtin,
    mut args: Vec<Val>,
    names: &[Name],
    own: usize,
) -> Checked<Val> {
    let given = args.split_off(args.len() - names.len());
    let mut named = Vec::new();
    for (name, val) in names.iter().zip(given) {
        let word = m.program.name(*name);
        let Some(known) = it.named.iter().find(|known| **known == word) else {
            let why = say!("script.no_such_argument", name = it.name, odd = word);
            return Err(match it.named {
                [only] => say!("script.did_you_mean", why = why, near = *only),
                _ => why,
            });
        };
        named.push((*known, val));
    }
    let have = args.len() - own;
    if have < it.least {
        let (name, least) = (it.name, it.least as u32);
        return Err(say!(
            "script.too_few",
            name = name,
            least = least,
            have = have as u32
        ));
    }
    if have > it.most {
        let (name, most) = (it.name, it.most as u32);
        return Err(say!(
            "script.too_many",
            name = name,
            most = most,
            have = have as u32
        ));
    }
    (it.run)(m, &Given { args, named })
}
