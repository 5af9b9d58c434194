//! Tests of the codes by which the simulator identifies a program's timers.

use quorate_protocol_api::dynamic::TimerCode as _;
use quorate_python::vm::Timer;

#[test]
fn timer_codes_keep_identity_and_order() {
    let timers = [
        Timer::Sleep(0),
        Timer::Sleep(u16::MAX),
        Timer::Call(0),
        Timer::Call(u32::MAX),
    ];
    let codes = timers.map(Timer::to_code);
    assert!(timers.is_sorted() && codes.is_sorted());
    assert_eq!(codes.map(Timer::from_code), timers);
}
