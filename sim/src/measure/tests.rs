//! Each measure against a run that was worked out by hand, and the statistics of rows.
