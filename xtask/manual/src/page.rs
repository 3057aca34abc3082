//! Renders one Markdown file as a page of the site.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;

use html_escape::encode_text;
use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Options, Parser, Tag, TagEnd, html};

use crate::paths::{is_markdown, relative, resolve, served_at};

/// Where the joined stylesheet is served.
pub(crate) const STYLESHEET: &str = "manual/manual.css";

const TEMPLATE: &str = include_str!("page.html");

/// A rendered page.
#[derive(Default)]
pub(crate) struct Page {
    pub(crate) title: String,
    body: String,
    /// The files of the checkout that the page links to or shows, and that must therefore be served.
    pub(crate) links: Vec<Link>,
    pub(crate) sections: Vec<Section>,
}

pub(crate) struct Link {
    pub(crate) target: String,
    /// Empty for an image.
    pub(crate) text: String,
    /// The first cell of the link's table row, or else the heading above it. Empty before the second heading.
    pub(crate) group: String,
}

/// A heading, and the plain text up to the next one.
pub(crate) struct Section {
    level: HeadingLevel,
    pub(crate) heading: String,
    pub(crate) anchor: String,
    pub(crate) text: String,
    /// The languages of its code samples, which readers search for although the text need not name them.
    pub(crate) languages: BTreeSet<&'static str>,
}

impl Page {
    /// The whole document for the file `source`, with the markup of the page tree.
    pub(crate) fn html(&self, source: &str, tree: &str) -> String {
        let address = served_at(source);
        TEMPLATE
            .replace("{root}", &relative(&address, ""))
            .replace("{stylesheet}", &relative(&address, STYLESHEET))
            .replace("{title}", &encode_text(&self.title))
            .replace("{tree}", tree)
            .replace("{contents}", &contents(&self.sections))
            .replace("{body}", &self.body)
    }
}

/// Renders `markdown`, which is the content of the file `source` of the checkout.
pub(crate) fn render(checkout: &Path, source: &str, markdown: &str) -> Page {
    let options = Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH;
    let events: Vec<Event> = Parser::new_ext(markdown, options).collect();
    let mut writer = Writer {
        checkout,
        source,
        page: Page::default(),
        group: String::new(),
        anchors: BTreeMap::new(),
        link_end: None,
    };
    let mut body = String::new();
    let rewritten = (0..events.len()).map(|index| writer.rewrite(&events[index..]));
    html::push_html(&mut body, rewritten);
    // A wide table scrolls by itself, and the keyboard must be able to reach whatever scrolls.
    let body = body
        .replace("<table>", "<div class=\"table\" tabindex=\"0\"><table>")
        .replace("</table>", "</table></div>")
        .replace("<pre>", "<div class=\"sample\"><pre tabindex=\"0\">")
        .replace("</pre>", "</pre></div>");
    let first = writer.page.sections.first();
    Page {
        title: first.map_or(source, |it| &it.heading).to_owned(),
        body,
        ..writer.page
    }
}

/// The frame that replaces `<!-- laboratory: merges -->`. Other viewers of Markdown show nothing there.
fn embedded_run(source: &str, html: &str) -> Option<String> {
    let subject = html
        .trim()
        .strip_prefix("<!-- laboratory: ")?
        .strip_suffix(" -->")?;
    let page = relative(&served_at(source), "lab.html");
    Some(format!(
        r#"<iframe src="{page}?embed#{subject}" title="The laboratory: {subject}" loading="lazy"></iframe>"#
    ))
}

/// Rewrites the links and headings of one page, and collects them.
struct Writer<'a> {
    checkout: &'a Path,
    source: &'a str,
    page: Page,
    /// The group of the next link.
    group: String,
    /// How often each anchor has occurred.
    anchors: BTreeMap<String, usize>,
    /// The markup that ends the current link, if that is shown as text.
    link_end: Option<String>,
}

impl Writer<'_> {
    /// The replacement for the first of `events`.
    fn rewrite<'e>(&mut self, events: &[Event<'e>]) -> Event<'e> {
        let mut event = events[0].clone();
        self.collect_text(&event);
        match &mut event {
            Event::Start(Tag::TableRow) => self.group = text_until(events, TagEnd::TableCell),
            Event::Start(Tag::Heading { level, id, .. }) => {
                let text = text_until(events, TagEnd::Heading(*level));
                *id = Some(self.add_heading(*level, text).into());
            }
            Event::Start(Tag::Image { dest_url, .. }) if is_relative(dest_url) => {
                *dest_url = self
                    .serve(resolve(self.source, dest_url), String::new())
                    .into();
            }
            Event::Start(Tag::Link { dest_url, .. }) if is_relative(dest_url) => {
                let (path, anchor) =
                    dest_url.split_at(dest_url.find('#').unwrap_or(dest_url.len()));
                let target = resolve(self.source, path);
                let text = text_until(events, TagEnd::Link);
                let Some(file) = self.served_file(&target) else {
                    self.link_end = Some(location(&target, &text));
                    return Event::InlineHtml("".into());
                };
                *dest_url = (self.serve(file, text) + anchor).into();
            }
            Event::Html(html) => {
                if let Some(frame) = embedded_run(self.source, html) {
                    return Event::Html(frame.into());
                }
            }
            Event::End(TagEnd::Link) => {
                if let Some(end) = self.link_end.take() {
                    return Event::InlineHtml(end.into());
                }
            }
            _ => {}
        }
        event
    }

    fn collect_text(&mut self, event: &Event) {
        let Some(section) = self.page.sections.last_mut() else {
            return;
        };
        if let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) = event {
            section.languages.extend(language(info));
        }
        match event {
            Event::Text(text) | Event::Code(text) => section.text.push_str(text),
            // The text so far is the heading's own.
            Event::End(TagEnd::Heading(_)) => section.text.clear(),
            Event::SoftBreak
            | Event::Start(Tag::Paragraph | Tag::Item | Tag::TableCell | Tag::CodeBlock(_)) => {
                section.text.push(' ');
            }
            _ => {}
        }
    }

    /// Records a heading and returns its anchor, spelled and numbered as GitHub does.
    fn add_heading(&mut self, level: HeadingLevel, text: String) -> String {
        let mut anchor = text.to_lowercase().replace(' ', "-");
        anchor.retain(|c| c.is_alphanumeric() || matches!(c, '-' | '_'));
        let earlier = self.anchors.entry(anchor.clone()).or_default();
        if *earlier > 0 {
            anchor = format!("{anchor}-{earlier}");
        }
        *earlier += 1;
        if level != HeadingLevel::H1 {
            self.group.clone_from(&text);
        }
        self.page.sections.push(Section {
            level,
            heading: text,
            anchor: anchor.clone(),
            text: String::new(),
            languages: BTreeSet::new(),
        });
        anchor
    }

    /// The file to serve for a link to `target`. Source code is not served.
    fn served_file(&self, target: &str) -> Option<String> {
        [target.to_owned(), format!("{target}/README.md")]
            .into_iter()
            .filter(|path| !path.starts_with("..") && self.checkout.join(path).is_file())
            .find(|path| is_markdown(path) || path.starts_with("docs/"))
    }

    /// Records that `file` must be served, and returns the link to it.
    fn serve(&mut self, file: String, text: String) -> String {
        let link = relative(&served_at(self.source), &served_at(&file));
        self.page.links.push(Link {
            target: file,
            text,
            group: self.group.clone(),
        });
        link
    }
}

/// The programming language of a code block with this info string.
fn language(info: &str) -> Option<&'static str> {
    match info.split(' ').next()? {
        "js" | "jsx" => Some("JavaScript"),
        "ts" => Some("TypeScript"),
        "rust" => Some("Rust"),
        _ => None,
    }
}

fn is_relative(link: &str) -> bool {
    !link.starts_with('#') && !link.contains(':')
}

/// The plain text of the events before `end`.
fn text_until(events: &[Event], end: TagEnd) -> String {
    (events.iter())
        .take_while(|event| **event != Event::End(end))
        .filter_map(|event| match event {
            Event::Text(text) | Event::Code(text) => Some(&**text),
            _ => None,
        })
        .collect()
}

/// Says where to find a file that is not served, unless the link's text is its path already.
fn location(path: &str, text: &str) -> String {
    if text.trim_end_matches('/') == path {
        return String::new();
    }
    let path = encode_text(path);
    format!(" <span class=\"source\">(<code>{path}</code> in the repository)</span>")
}

/// The list of a page's sections, if it has enough to need one.
fn contents(all: &[Section]) -> String {
    let sections = || all.iter().filter(|it| it.level == HeadingLevel::H2);
    if sections().count() < 3 {
        return String::new();
    }
    let mut list = String::from("<nav class=\"contents\" aria-label=\"On this page\"><ul>\n");
    for Section {
        heading, anchor, ..
    } in sections()
    {
        writeln!(
            list,
            "<li><a href=\"#{anchor}\">{}</a></li>",
            encode_text(heading)
        )
        .expect("writing to a string cannot fail");
    }
    list + "</ul></nav>"
}
