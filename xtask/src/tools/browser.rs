//! The browsers and their drivers. `CHROME`, `CHROMEDRIVER` and `FIREFOX` name them if they are not in their usual
//! places.

use std::env;
use std::path::PathBuf;

use super::{Tool, system};
use crate::process;

/// The program and the Debian package of Chromium without its user interface.
pub(super) const HEADLESS_SHELL: &str = "chromium-headless-shell";

/// The variable that names a program, to this command and to the tests.
pub(super) const fn variable(tool: Tool) -> Option<&'static str> {
    match tool {
        Tool::Browser => Some("CHROME"),
        Tool::BrowserDriver => Some("CHROMEDRIVER"),
        Tool::Firefox => Some("FIREFOX"),
        Tool::WebKit => Some("WEBKIT_DRIVER"),
        _ => None,
    }
}

/// Returns the program that the user has chosen for a tool.
pub(super) fn chosen(tool: Tool) -> Option<PathBuf> {
    env::var_os(variable(tool)?)
        .filter(|value| !value.is_empty())
        .map(PathBuf::from)
}

/// Finds a browser or a driver.
pub(super) fn find(tool: Tool) -> Result<PathBuf, String> {
    let variable = variable(tool).expect("a browser or a driver");
    if let Some(path) = chosen(tool) {
        return which::which(&path).map_err(|_| {
            format!(
                "{variable} names {}, which is not a program; correct or unset it",
                path.display()
            )
        });
    }
    let (what, names): (_, &[&str]) = match tool {
        Tool::Browser => (
            "Chrome or Chromium",
            &[
                // First, because Ubuntu's `chromium` is a snap.
                "google-chrome",
                "google-chrome-stable",
                "chromium",
                "chromium-browser",
                "chrome",
                "google/chrome/chrome",
                "Google Chrome.app/Contents/MacOS/Google Chrome",
                "Chromium.app/Contents/MacOS/Chromium",
                "Google/Chrome/Application/chrome",
            ],
        ),
        Tool::Firefox => (
            "Firefox",
            &[
                "firefox-esr",
                "firefox",
                "Firefox.app/Contents/MacOS/firefox",
                "Mozilla Firefox/firefox",
            ],
        ),
        Tool::WebKit if process::find_on_path("xvfb-run").is_none() => {
            ("Xvfb, for WebKitGTK on Linux,", &[])
        }
        Tool::WebKit => ("WebKitGTK's driver", &["WebKitWebDriver"]),
        _ => (
            "The chromedriver of your browser's version",
            &["chromedriver"],
        ),
    };
    let in_folder =
        |name| application_folders().find_map(|folder| which::which(folder.join(name)).ok());
    names
        .iter()
        .find_map(|name| process::find_on_path(name).or_else(|| in_folder(name)))
        .ok_or_else(|| format!("{} (or set {variable})", system::advice(tool, what)))
}

/// The headless shell, unless `CHROME` names a browser. It opens a page in half the processor time.
pub(crate) fn headless_shell() -> Option<PathBuf> {
    process::find_on_path(HEADLESS_SHELL).filter(|_| chosen(Tool::Browser).is_none())
}

fn application_folders() -> impl Iterator<Item = PathBuf> {
    let windows = ["PROGRAMFILES", "PROGRAMFILES(X86)", "LOCALAPPDATA"].map(env::var_os);
    ["/Applications", "/opt"]
        .map(PathBuf::from)
        .into_iter()
        .chain(env::home_dir().map(|home| home.join("Applications")))
        .chain(windows.into_iter().flatten().map(PathBuf::from))
}
