//! Keeps a device's `<textarea>` and its text in the worker equal.

use web_sys::HtmlTextAreaElement;

use crate::splice::Splice;

#[derive(Default)]
pub(super) struct Field {
    pub(super) element: Option<HtmlTextAreaElement>,
    /// Writing to the element would cancel the composition of an input method.
    pub(super) is_composing: bool,
    /// The element's value when it last agreed with the document.
    base: Vec<u16>,
    /// The document's text, and the edits that led to it from `base`.
    latest: Vec<u16>,
    incoming: Vec<Splice>,
}

impl Field {
    /// Notes the document's text. Call [`sync`](Self::sync) to show it.
    pub(super) fn receive(&mut self, text: &str, incoming: Vec<Splice>) {
        self.latest = text.encode_utf16().collect();
        self.incoming.extend(incoming);
    }

    /// Forgets the previous text, with anything that was typed into it and not yet sent.
    pub(super) fn reset(&mut self) {
        if let Some(element) = &self.element {
            element.set_value("");
        }
        (self.base, self.incoming, self.is_composing) = (Vec::new(), Vec::new(), false);
    }

    /// Merges the document's text into the element, and returns what was typed. Call it only while no request is in
    /// flight, and send the result before any other.
    pub(super) fn sync(&mut self) -> Option<Vec<Splice>> {
        let element = self.element.as_ref().filter(|_| !self.is_composing)?;
        let value: Vec<u16> = element.value().encode_utf16().collect();
        let offsets = [element.selection_start(), element.selection_end()];
        let mut selection = offsets.map(|it| it.ok().flatten().unwrap_or(0) as usize);
        let incoming = std::mem::take(&mut self.incoming);
        let typed = Splice::between(&self.base, &value, selection[1]);
        let typed = typed.map(|splice| splice.after(&incoming));
        for splice in &incoming {
            selection = selection.map(|offset| splice.shift(offset));
        }
        for splice in typed.iter().flatten() {
            splice.apply(&mut self.latest);
            selection = [splice.start + splice.inserted_len(); 2];
        }
        if self.latest != value {
            let [start, end] = selection.map(|offset| u32::try_from(offset).unwrap_or(0));
            let scroll_top = element.scroll_top();
            element.set_value(&String::from_utf16_lossy(&self.latest));
            // Some browsers focus an element whose selection is set.
            if element.matches(":focus") == Ok(true) {
                let _ = element.set_selection_range(start, end);
            }
            element.set_scroll_top(scroll_top);
        }
        self.base.clone_from(&self.latest);
        typed
    }
}
