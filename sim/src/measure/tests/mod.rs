//! The measures against runs that were worked out by hand and against their definitions, the statistics of rows, and
//! changes of settings.

mod changes;
mod definitions;
mod faults;
mod frames;
mod meters;
mod preparation;
mod reasons;
mod rows;
mod verdicts;
