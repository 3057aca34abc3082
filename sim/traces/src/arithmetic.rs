//! Products of counts and sizes, exact and saturating.

use std::cmp::Ordering;

/// `value · numerator / denominator`, rounded down, the product exact. `denominator` is not zero.
#[inline]
pub fn scaled(value: u64, numerator: u64, denominator: u64) -> u64 {
    if let Some(product) = narrow_product(value, numerator) {
        return product / denominator;
    }
    narrow(u128::from(value) * u128::from(numerator) / u128::from(denominator))
}

/// `value · numerator / denominator`, rounded up, the product exact. `denominator` is not zero.
#[inline]
pub fn scaled_up(value: u64, numerator: u64, denominator: u64) -> u64 {
    if let Some(product) = narrow_product(value, numerator) {
        return product.div_ceil(denominator);
    }
    let product = u128::from(value) * u128::from(numerator);
    narrow(product.div_ceil(u128::from(denominator)))
}

/// A stable sort. All types share one copy of the algorithm, because each adds 2 kB to a download.
pub fn sort_by<T>(items: &mut Vec<T>, compare: impl Fn(&T, &T) -> Ordering) {
    let order = order(items.len(), &|a, b| compare(&items[a], &items[b]));
    let mut unsorted: Vec<_> = items.drain(..).map(Some).collect();
    items.extend(order.into_iter().filter_map(|it| unsorted[it].take()));
}

/// The indices below `length`, in the order of `compare`.
pub fn order(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut order: Vec<_> = (0..length).collect();
    order.sort_by(|&a, &b| compare(a, b));
    order
}

/// `value · factor`, or the largest number there is.
#[inline]
pub fn product(value: u64, factor: u32) -> u64 {
    let factor = u64::from(factor);
    narrow_product(value, factor).unwrap_or_else(|| value.saturating_mul(factor))
}

/// `value · factor`, exact.
#[inline]
pub fn wide_product(value: u64, factor: u32) -> u128 {
    match narrow_product(value, u64::from(factor)) {
        Some(product) => u128::from(product),
        None => u128::from(value) * u128::from(factor),
    }
}

/// The product, if it is known to fit into 64 bits. A product of 128 bits, and with it every check for
/// overflow, is a call of its own in WebAssembly, where counting zeros is one instruction; elsewhere it is
/// the other way round.
#[inline]
const fn narrow_product(value: u64, factor: u64) -> Option<u64> {
    if !cfg!(target_family = "wasm") {
        return value.checked_mul(factor);
    }
    if value.leading_zeros() + factor.leading_zeros() >= u64::BITS {
        Some(value * factor)
    } else {
        None
    }
}

/// The nearest 64 bits.
#[inline]
pub fn narrow(value: u128) -> u64 {
    u64::try_from(value).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn products_are_exact_around_the_border_of_64_bits() {
        let values = [0, 1, 7, 1 << 31, (1 << 32) - 1, 1 << 32, 1 << 33, u64::MAX];
        for value in values {
            for factor in values {
                let exact = u128::from(value) * u128::from(factor);
                assert_eq!(scaled(value, factor, 3), narrow(exact / 3));
                assert_eq!(scaled_up(value, factor, 3), narrow(exact.div_ceil(3)));
                if let Ok(factor) = u32::try_from(factor) {
                    assert_eq!(product(value, factor), narrow(exact));
                    assert_eq!(wide_product(value, factor), exact);
                }
            }
        }
    }
}
