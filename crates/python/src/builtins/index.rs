//! Subscripts (`container[key]`): reading, assigning, deleting and slicing.

use quorate_core::say;

use super::sets::check_key;
use crate::value::{Obj, Val, text};
use crate::vm::{Checked, Machine};

/// Converts a Python index, which counts from the end if negative, to a bounds-checked position.
pub fn place(m: &Machine<'_>, at: &Val, length: usize) -> Checked<usize> {
    let number = m.whole(at)?;
    let place = match number < 0 {
        true => number + length as i64,
        false => number,
    };
    match usize::try_from(place) {
        Ok(place) if place < length => Ok(place),
        _ => Err(say!("script.no_place", length = length as u32, at = number)),
    }
}

/// Returns the position of `key` among a dict's entries.
pub fn find(m: &Machine<'_>, pairs: &[(Val, Val)], key: &Val) -> Option<usize> {
    pairs.iter().position(|(known, _)| m.same(known, key))
}

/// Returns the entries of a dict, or an empty slice for any other value.
pub fn pairs<'a>(m: &'a Machine<'_>, of: &Val) -> &'a [(Val, Val)] {
    match of {
        Val::Ref(at) => match &m.heap[*at as usize] {
            Obj::Dict(pairs) => pairs,
            _ => &[],
        },
        _ => &[],
    }
}

/// Returns the equivalent of Python's `KeyError`.
pub fn no_key<T>(m: &Machine<'_>, key: &Val) -> Checked<T> {
    let key = m.written(key, true)?;
    Err(say!("script.no_key", key = key))
}

pub fn get(m: &mut Machine<'_>, of: &Val, at: &Val) -> Checked<Val> {
    match of {
        Val::Tuple(all) => Ok(all[place(m, at, all.len())?].clone()),
        Val::Text(all) => {
            let at = place(m, at, all.chars().count())?;
            let letter: String = all.chars().skip(at).take(1).collect();
            Ok(text(&letter))
        }
        Val::Range(..) => {
            let all = m.items(of)?;
            Ok(all[place(m, at, all.len())?].clone())
        }
        Val::Ref(it) => match &m.heap[*it as usize] {
            Obj::Dict(pairs) => match find(m, pairs, at) {
                Some(place) => Ok(pairs[place].1.clone()),
                None => no_key(m, at),
            },
            Obj::Set(_) => Err(say!("script.no_places", what = m.kind(of))),
            obj => {
                let all = obj.items().unwrap_or_default();
                Ok(all[place(m, at, all.len())?].clone())
            }
        },
        _ => Err(say!("script.no_places", what = m.kind(of))),
    }
}

pub fn set(m: &mut Machine<'_>, of: &Val, at: Val, val: Val) -> Checked<()> {
    let Val::Ref(it) = of else {
        return Err(say!("script.fixed", what = m.kind(of)));
    };
    match &m.heap[*it as usize] {
        Obj::List(all) => {
            let place = place(m, &at, all.len())?;
            if let Obj::List(all) = m.change(*it) {
                all[place] = val;
            }
        }
        Obj::Dict(pairs) => {
            let place = find(m, pairs, &at);
            let length = pairs.len();
            if place.is_none() {
                check_key(m, &at)?;
                m.check_size(length + 1)?;
            }
            if let Obj::Dict(pairs) = m.change(*it) {
                match place {
                    Some(place) => pairs[place].1 = val,
                    None => pairs.push((at, val)),
                }
            }
        }
        _ => return Err(say!("script.fixed", what = m.kind(of))),
    }
    Ok(())
}

pub fn delete(m: &mut Machine<'_>, of: &Val, at: &Val) -> Checked<()> {
    let Val::Ref(it) = of else {
        return Err(say!("script.fixed", what = m.kind(of)));
    };
    let place = match &m.heap[*it as usize] {
        Obj::List(all) => place(m, at, all.len())?,
        Obj::Dict(pairs) => match find(m, pairs, at) {
            Some(place) => place,
            None => return no_key(m, at),
        },
        _ => return Err(say!("script.fixed", what = m.kind(of))),
    };
    match m.change(*it) {
        Obj::List(all) => drop(all.remove(place)),
        Obj::Dict(pairs) => drop(pairs.remove(place)),
        _ => {}
    }
    Ok(())
}

/// Evaluates `container[start:stop:step]`. Each of the three `parts` may be `None`.
pub fn slice(m: &mut Machine<'_>, of: &Val, parts: &[Val]) -> Checked<Val> {
    let all = m.items(of)?;
    let length = all.len() as i64;
    let part = |at: usize| match &parts[at] {
        Val::None => Ok(None),
        part => m.whole(part).map(Some),
    };
    let (from, to, step) = (part(0)?, part(1)?, part(2)?.unwrap_or(1));
    if step == 0 {
        return Err(say!("script.no_step"));
    }
    // A negative step starts at the last item and stops before the first.
    let (low, high) = if step > 0 {
        (0, length)
    } else {
        (-1, length - 1)
    };
    let (first, last) = if step > 0 { (low, high) } else { (high, low) };
    let bound = |part: i64| {
        let place = if part < 0 { part + length } else { part };
        place.clamp(low, high)
    };
    let (mut at, end) = (from.map_or(first, bound), to.map_or(last, bound));
    let mut taken = Vec::new();
    while if step > 0 { at < end } else { at > end } {
        taken.push(all[at as usize].clone());
        at = at.saturating_add(step);
    }
    match of {
        Val::Text(_) => {
            let letters = taken.iter().map(|it| m.written(it, false));
            m.new_text(&letters.collect::<Checked<String>>()?)
        }
        Val::Tuple(_) => m.new_tuple(taken),
        _ => m.new_list(taken),
    }
}
