//! The measures against runs that were worked out by hand, the statistics of rows, and changes of settings.

mod changes;
mod meters;
mod rows;
mod verdicts;
