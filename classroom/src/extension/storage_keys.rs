//! The keys in browser storage that several features share.

/// Key of the user's position in the course.
pub(crate) const COURSE_POSITION_KEY: &str = "quorate-course-position";
/// Key of the name that downloaded programs and progress files carry.
pub(crate) const STUDENT_KEY: &str = "quorate-student";
