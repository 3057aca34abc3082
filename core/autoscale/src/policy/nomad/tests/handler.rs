//! The states of a policy, after `policy/handler.go` of `hashicorp/nomad-autoscaler` (MPL-2.0).

use super::action;
use crate::Micros;
use crate::policy::nomad::handler::{Cooldowns, Handler, HandlerState};
use crate::policy::nomad::merge::on_error;
use crate::policy::nomad::{Direction, Offer, OnError};

const COOLDOWNS: Cooldowns = Cooldowns {
    cooldown: Micros::from_secs(300),
    cooldown_on_scale_up: Micros::from_secs(60),
};

#[test]
fn an_action_waits_for_its_turn_and_is_followed_by_a_cooldown() {
    let mut handler = Handler::default();
    assert_eq!(
        handler.offer(action(Direction::Up, 5), Micros::from_secs(0)),
        Offer::RequestSlot
    );
    assert_eq!(
        handler.offer(action(Direction::Up, 7), Micros::from_secs(10)),
        Offer::Waiting
    );
    assert_eq!(handler.granted().unwrap().count, 7, "the newest action");
    assert_eq!(
        handler.offer(action(Direction::Up, 9), Micros::from_secs(20)),
        Offer::Scaling
    );
    handler.succeeded(Direction::Up, COOLDOWNS, Micros::from_secs(30));
    assert_eq!(
        handler.state(),
        HandlerState::Cooldown {
            until: Micros::from_secs(90)
        }
    );
    assert_eq!(handler.next_action(), None);
}

#[test]
fn a_way_down_has_the_longer_cooldown() {
    let mut handler = Handler::default();
    handler.offer(action(Direction::Down, 1), Micros::from_secs(0));
    handler.granted();
    handler.succeeded(Direction::Down, COOLDOWNS, Micros::from_secs(30));
    assert_eq!(
        handler.state(),
        HandlerState::Cooldown {
            until: Micros::from_secs(330)
        }
    );
}

#[test]
fn a_cooldown_ends_after_its_last_moment() {
    let mut handler = Handler::default();
    handler.succeeded(Direction::Up, COOLDOWNS, Micros::from_secs(100));
    let offer = |handler: &mut Handler, now| handler.offer(action(Direction::Up, 5), now);
    let remaining = Micros::from_secs(50);
    assert_eq!(
        offer(&mut handler, Micros::from_secs(110)),
        Offer::OnCooldown { remaining }
    );
    let remaining = Micros::ZERO;
    assert_eq!(
        offer(&mut handler, Micros::from_secs(160)),
        Offer::OnCooldown { remaining }
    );
    assert_eq!(offer(&mut handler, Micros(160_000_001)), Offer::RequestSlot);
}

#[test]
fn staying_asks_for_nothing_and_ends_no_cooldown() {
    let mut handler = Handler::default();
    handler.succeeded(Direction::Up, COOLDOWNS, Micros::from_secs(100));
    assert_eq!(
        handler.offer(action(Direction::None, 3), Micros::from_secs(900)),
        Offer::NotNeeded
    );
    assert_eq!(
        handler.state(),
        HandlerState::Cooldown {
            until: Micros::from_secs(160)
        }
    );
}

#[test]
fn a_turn_without_an_action_is_nobodys() {
    let mut handler = Handler::default();
    assert_eq!(handler.granted(), None);
    assert_eq!(handler.state(), HandlerState::Idle);
}

#[test]
fn the_check_decides_about_its_errors_before_the_policy() {
    assert_eq!(on_error(None, None), OnError::Ignore);
    assert_eq!(on_error(None, Some(OnError::Fail)), OnError::Fail);
    assert_eq!(
        on_error(Some(OnError::Ignore), Some(OnError::Fail)),
        OnError::Ignore
    );
    assert_eq!(on_error(Some(OnError::Fail), None), OnError::Fail);
}
