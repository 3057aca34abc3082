//! The Watermark Pod Autoscaler: its proposals, limits and windows, and laws that hold for any load.
mod hostile;
mod laws;
mod reconcile;
mod vectors;
