//! The checker against lies: each check with something that breaks exactly its property.

mod lies;
mod progress;
mod promises;
