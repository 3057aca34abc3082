//! The parts of this program that the first picture does not wait for.
//!
//! A release build is cut in three (`xtask/split/`; `web/later.txt` says where). A call into a part that has not
//! arrived blocks its thread until it has, so the page asks first: [`Part::then`].

use std::cell::{Cell, RefCell};

use js_sys::futures::{JsFuture, spawn_local};
use js_sys::{Array, Object, Promise, Reflect, Uint8Array, WebAssembly};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Response, XmlHttpRequest};

/// What is said of a part that did not arrive. The host may have a newer version by now.
pub const MISSING: &str = "Part of the page could not be downloaded.";
/// What to do about that.
pub const REMEDY: &str = "Check your connection and try again, or reload the page.";

/// A later part, with the number that `split` gives it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// What every visit needs: it is fetched as soon as there is a picture.
    Rest = 1,
    /// Lessons, exports and the search for deliberate bugs: fetched when the user asks for one, after the rest.
    Extras = 2,
}

/// Is told whether a part has arrived.
type Callback = Box<dyn FnOnce(bool)>;

/// Where a part is.
struct Arrival {
    is_here: Cell<bool>,
    /// Not empty while it is under way.
    waiting: RefCell<Vec<Callback>>,
    /// Told only when it has arrived, however many attempts that takes.
    watching: RefCell<Vec<Callback>>,
}

impl Arrival {
    const fn new() -> Self {
        Self {
            is_here: Cell::new(false),
            waiting: RefCell::new(Vec::new()),
            watching: RefCell::new(Vec::new()),
        }
    }
}

thread_local! {
    static ARRIVALS: [Arrival; 2] = const { [Arrival::new(), Arrival::new()] };
}

#[wasm_bindgen]
extern "C" {
    /// The page and its worker both have it.
    #[wasm_bindgen(js_name = fetch, catch)]
    fn fetch_address(address: &str) -> Result<Promise, JsValue>;
}

/// Returns as soon as the part of this number is here. `split` puts a call of this before each that leads there.
#[wasm_bindgen]
pub fn require_part(number: u32) {
    let part = if number == Part::Rest as u32 {
        Part::Rest
    } else {
        Part::Extras
    };
    if !part.is_here() {
        let has_come = part.address().is_some_and(|address| wait(&address).is_ok());
        assert!(has_come, "{MISSING} {REMEDY}");
        part.settle(true);
    }
}

impl Part {
    /// Whether a call into it waits for nothing.
    #[must_use]
    pub fn is_here(self) -> bool {
        cfg!(not(target_arch = "wasm32")) || self.with(|arrival| arrival.is_here.get())
    }

    /// Whether it is under way.
    #[must_use]
    pub fn is_coming(self) -> bool {
        !self.is_here() && self.with(|arrival| !arrival.waiting.borrow().is_empty())
    }

    /// Fetches it without keeping anything waiting. What fails here is tried again when it is needed.
    pub fn fetch(self) {
        self.then(Box::new(drop));
    }

    /// Fetches it, unless it is here or under way, and then tells whether it has arrived.
    pub fn then(self, callback: Callback) {
        if self.is_here() {
            return callback(true);
        }
        let is_coming = self.is_coming();
        self.with(|arrival| arrival.waiting.borrow_mut().push(callback));
        match self {
            _ if is_coming => {}
            Self::Rest => self.download(true),
            Self::Extras => Self::Rest.then(Box::new(move |has_rest| self.download(has_rest))),
        }
    }

    /// Tells when it has arrived, and does not fetch it.
    pub fn watch(self, callback: Callback) {
        if self.is_here() {
            return callback(true);
        }
        self.with(|arrival| arrival.watching.borrow_mut().push(callback));
    }

    fn download(self, can_be_used: bool) {
        spawn_local(async move {
            self.settle(can_be_used && self.load().await);
            for callback in self.with(|arrival| arrival.waiting.take()) {
                callback(self.is_here());
            }
        });
    }

    /// A program that was not cut has all its parts.
    async fn load(self) -> bool {
        match self.address() {
            Some(address) => arrive(&address).await.is_ok(),
            None => true,
        }
    }

    fn settle(self, has_come: bool) {
        self.with(|arrival| arrival.is_here.update(|is_here| is_here || has_come));
        if has_come {
            for callback in self.with(|arrival| arrival.watching.take()) {
                // It may have come in the middle of any call.
                spawn_local(async move { callback(true) });
            }
        }
    }

    fn with<T>(self, look: impl FnOnce(&Arrival) -> T) -> T {
        ARRIVALS.with(|all| look(&all[self as usize - 1]))
    }

    /// Where it is. Nothing if the program is whole.
    fn address(self) -> Option<String> {
        let rest = rest_of(wasm_bindgen::module().unchecked_ref())?;
        Some(match self {
            Self::Rest => rest,
            Self::Extras => rest.replace("_rest.", "_extras."),
        })
    }
}

/// Takes the rest at once if the browser has kept the page from an earlier visit. A call that waits for it goes past
/// the service worker, and would fail without a network.
pub async fn take_kept() {
    let keeper = ["navigator", "serviceWorker", "controller"]
        .into_iter()
        .try_fold(JsValue::from(js_sys::global()), |of, name| {
            Reflect::get(&of, &JsValue::from_str(name))
        });
    if keeper.is_ok_and(|keeper| keeper.is_object()) {
        Part::Rest.settle(Part::Rest.load().await);
    }
}

async fn arrive(address: &str) -> Result<(), JsValue> {
    let response: Response = JsFuture::from(fetch_address(address)?).await?.dyn_into()?;
    let bytes = JsFuture::from(response.array_buffer()?).await?;
    let part = JsFuture::from(WebAssembly::compile(&bytes))
        .await?
        .unchecked_into();
    JsFuture::from(WebAssembly::instantiate_module(&part, &first_part(&part)?)).await?;
    Ok(())
}

/// Fetches a part and returns when it is here. A page may not ask for bytes in this way, but for text that has a
/// character for each.
fn wait(address: &str) -> Result<(), JsValue> {
    let request = XmlHttpRequest::new()?;
    request.open_with_async("GET", address, false)?;
    request.override_mime_type("text/plain; charset=x-user-defined")?;
    request.send()?;
    let text = request.response_text()?.unwrap_or_default();
    let bytes: Vec<u8> = text
        .chars()
        .map(|character| (u32::from(character) & 0xff) as u8)
        .collect();
    let part = WebAssembly::Module::new(&Uint8Array::from(bytes.as_slice()))?;
    WebAssembly::Instance::new(&part, &first_part(&part)?)?;
    Ok(())
}

/// The address of the rest that belongs to a part.
fn rest_of(part: &WebAssembly::Module) -> Option<String> {
    let sections: Array = WebAssembly::Module::custom_sections(part, "rest");
    let address = Uint8Array::new(&sections.iter().next()?).to_vec();
    String::from_utf8(address).ok()
}

/// What a part imports. It may be of another version, if there is a new one since this was loaded.
fn first_part(part: &WebAssembly::Module) -> Result<Object, JsValue> {
    if rest_of(part) != Part::Rest.address() {
        return Err(JsValue::NULL);
    }
    let imports = Object::new();
    Reflect::set(&imports, &JsValue::from_str(""), &wasm_bindgen::exports())?;
    Ok(imports)
}
