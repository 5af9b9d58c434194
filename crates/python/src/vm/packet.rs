//! Deep copying of values into and out of messages, so that nodes never share mutable objects.

use super::gc::{Mover, each_place};
use super::{Checked, Machine};
use crate::value::{Obj, Packet, Val, weight};

impl Machine<'_> {
    /// Copies values and everything they reference into a packet, charging for `nodes` recipients.
    pub(super) fn pack(&self, mut vals: Vec<Val>, nodes: usize) -> Checked<Packet> {
        let mut mover = Mover::new(self.heap.len(), |at| match &self.heap[at as usize] {
            // The recipient cannot wait for further replies, so send those received so far.
            Obj::Answers(answers) => Obj::List(answers.came.clone()),
            obj => obj.clone(),
        });
        vals.iter_mut().for_each(|val| mover.go(val));
        mover.follow(0);
        let mut heap = mover.new;
        let mut size = 0;
        let mut count = |val: &mut Val| size += weight(val, usize::MAX);
        heap.iter_mut().for_each(|obj| obj.each(&mut count));
        vals.iter_mut().for_each(count);
        self.count_copies(size * nodes)?;
        Ok(Packet { heap, vals })
    }

    /// Moves a packet's objects into the heap and returns its values.
    pub(super) fn unpack(&mut self, packet: Packet) -> Vec<Val> {
        let Packet { mut heap, mut vals } = packet;
        let first = self.heap.len() as u32;
        let mut go = |val: &mut Val| each_place(val, &mut |at| first + at);
        heap.iter_mut().for_each(|obj| obj.each(&mut go));
        vals.iter_mut().for_each(go);
        self.heap.append(&mut heap);
        vals
    }
}
