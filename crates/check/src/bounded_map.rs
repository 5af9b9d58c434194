//! A map that retains only its highest keys, such as the most recent slots or terms.
//!
//! It is a sorted vector because it is small and is cloned with every snapshot.

/// The maximum number of entries. Older slots have long been compacted.
pub const KEPT: usize = 128;

/// A map from `u32` keys that evicts its lowest key when it exceeds [`KEPT`] entries.
#[derive(Clone, PartialEq, Debug)]
pub struct Latest<T>(Vec<(u32, T)>);

impl<T> Default for Latest<T> {
    fn default() -> Latest<T> {
        Latest(Vec::new())
    }
}

impl<T> Latest<T> {
    fn find(&self, number: u32) -> Result<usize, usize> {
        self.0.binary_search_by(|(known, _)| known.cmp(&number))
    }

    pub fn get(&self, number: u32) -> Option<&T> {
        let at = self.find(number).ok()?;
        Some(&self.0[at].1)
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.iter().map(|(_, value)| value)
    }

    pub fn last(&self) -> Option<&T> {
        self.0.last().map(|(_, value)| value)
    }

    pub fn get_mut(&mut self, number: u32) -> Option<&mut T> {
        let at = self.find(number).ok()?;
        Some(&mut self.0[at].1)
    }

    /// Inserts `value` unless the key is present, and evicts the lowest key if the map overflows.
    pub fn insert(&mut self, number: u32, value: T) {
        if let Err(at) = self.find(number) {
            self.0.insert(at, (number, value));
        }
        if self.0.len() > KEPT {
            self.0.remove(0);
        }
    }

    pub fn remove(&mut self, number: u32) {
        if let Ok(at) = self.find(number) {
            self.0.remove(at);
        }
    }

    /// Returns whether the map is full and the key is lower than all of its keys.
    pub fn is_past(&self, number: u32) -> bool {
        self.0.len() >= KEPT && number < self.0[0].0
    }

    /// Removes all entries whose key is at least `from`.
    pub fn forget(&mut self, from: u32) {
        self.0.retain(|(known, _)| *known < from);
    }

    /// Returns the keys that are at least `from`, in ascending order.
    pub fn numbers(&self, from: u32) -> Vec<u32> {
        let numbers = self.0.iter().map(|(number, _)| *number);
        numbers.filter(|number| *number >= from).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_are_kept_in_order() {
        let mut latest = Latest::default();
        for number in (0..300).rev().step_by(2).chain((0..300).step_by(2)) {
            if !latest.is_past(number) {
                latest.insert(number, number * 10);
            }
        }
        assert_eq!(latest.numbers(0), (172..300).collect::<Vec<u32>>());
        assert_eq!(latest.numbers(297), [297, 298, 299]);
        assert_eq!((latest.get(171), latest.get(172)), (None, Some(&1720)));
        assert_eq!(latest.get(174), Some(&1740));
        latest.insert(174, 1);
        assert_eq!(latest.get(174), Some(&1740), "insert must not overwrite");
        assert_eq!(latest.get(299), Some(&2990));
        latest.forget(298);
        assert_eq!(latest.numbers(296), [296, 297]);
    }
}
