//! Directory whose blocks DRBD copies to a second node. Its agent is in `agents/volume`.

use super::{BuiltIn, Shape};

pub(super) const ROW: BuiltIn = BuiltIn {
    name: "volume",
    shape: Shape::Volume,
    needs_member: true,
    options: &[],
    check: |_, _| {},
    parameters: |_| Vec::new(),
    risks: &[],
    measurements: &["volume-copy:"],
    promotion_loss: "",
};
