//! Results that must be the same natively, in Node and in a browser.

use super::{changing, test};

/// What the first histories of `changing` come to.
const DIGEST: u64 = 0x7ac7_e679_058b_e05f;

/// Twenty histories of groups that change.
#[test]
pub fn the_digest_of_changing_groups_is_the_same_everywhere() {
    let digest = changing::digest();
    assert_eq!(digest, DIGEST, "{digest:#x}");
}
