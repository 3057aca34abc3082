//! Tools that come from the system's package manager. They are installed only with `apt-get`, as root or through a
//! `sudo` that asks for no password. Elsewhere the user is told the command to run.

use std::process::Command;
use std::{env, fs};

use super::{Tool, browser};
use crate::error::Error;
use crate::process;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum System {
    Debian,
    Ubuntu,
    Fedora,
    MacOs,
    Windows,
    Other,
}

/// Returns whether a missing tool can be installed without the user's help.
pub(super) fn can_install(tool: Tool) -> bool {
    match tool {
        Tool::Prometheus | Tool::Proxies => process::find_on_path("apt-get").is_some(),
        _ => System::current().packages(tool).is_some() && apt_get().is_some(),
    }
}

/// Installs a tool if that is possible, and returns whether it succeeded.
pub(super) fn install(tool: Tool) -> bool {
    let Some(packages) = System::current()
        .packages(tool)
        .filter(|_| !matches!(tool, Tool::Prometheus | Tool::Proxies))
    else {
        return false;
    };
    let (Some(mut update), Some(mut install)) = (apt_get(), apt_get()) else {
        return false;
    };
    eprintln!("installing {packages} with apt-get (about a minute)");
    let mut run = || -> Result<(), Error> {
        process::run_aside(update.arg("update"))?;
        install.args(["install", "-y"]).args(packages.split(' '));
        // Only together with Chromium: on its own it could upgrade the user's browser. Not every distribution has it.
        if tool == Tool::Browser && is_available(browser::HEADLESS_SHELL) {
            install.arg(browser::HEADLESS_SHELL);
        }
        process::run_aside(&mut install)
    };
    run()
        .inspect_err(|error| eprintln!("error: {error}"))
        .is_ok()
}

/// Says that a tool is missing, and how to get it on this system.
pub(super) fn advice(tool: Tool, what: &str) -> String {
    match System::current().command(tool) {
        Some(command) => format!("{what} is missing; install it with: {command}"),
        None => format!("{what} is missing; install it from its maker, and put it on PATH"),
    }
}

impl System {
    fn current() -> Self {
        Self::of(
            env::consts::OS,
            &fs::read_to_string("/etc/os-release").unwrap_or_default(),
        )
    }

    fn of(os: &str, release: &str) -> Self {
        let is = |name| {
            release
                .lines()
                .any(|line| line.starts_with("ID") && line.contains(name))
        };
        match os {
            "macos" => Self::MacOs,
            "windows" => Self::Windows,
            _ if is("ubuntu") => Self::Ubuntu,
            _ if is("debian") => Self::Debian,
            _ if is("fedora") => Self::Fedora,
            _ => Self::Other,
        }
    }

    /// Ubuntu's browsers are snaps, which cannot read the tests' temporary files.
    fn packages(self, tool: Tool) -> Option<&'static str> {
        use System::{Debian, Fedora, MacOs, Ubuntu, Windows};
        Some(match (tool, self) {
            (Tool::Browser, Debian | Fedora) => "chromium",
            (Tool::Browser, MacOs) => "--cask google-chrome",
            (Tool::Browser, Windows) => "Google.Chrome",
            (Tool::BrowserDriver, Debian) => "chromium-driver",
            (Tool::BrowserDriver, Fedora) => "chromedriver",
            (Tool::Firefox, Debian) => "firefox-esr",
            (Tool::Firefox, Fedora) => "firefox",
            (Tool::Firefox, MacOs) => "--cask firefox",
            (Tool::Firefox, Windows) => "Mozilla.Firefox",
            (Tool::WebKit, Debian | Ubuntu) => "webkit2gtk-driver xvfb xauth",
            (Tool::Postgres, Debian | Ubuntu | MacOs) => "postgresql",
            (Tool::Postgres, Fedora) => "postgresql-server",
            (Tool::Prometheus, MacOs) => "prometheus",
            (Tool::Proxies, Fedora | MacOs) => "haproxy nginx",
            (Tool::Python, Debian | Ubuntu | Fedora | MacOs) => "python3",
            (Tool::Valgrind, Debian | Ubuntu | Fedora) => "valgrind",
            _ => return None,
        })
    }

    fn command(self, tool: Tool) -> Option<String> {
        let manager = match self {
            Self::Debian | Self::Ubuntu => "sudo apt-get",
            Self::Fedora => "sudo dnf",
            Self::MacOs => "brew",
            Self::Windows => "winget",
            Self::Other => return None,
        };
        Some(format!("{manager} install {}", self.packages(tool)?))
    }
}

fn is_available(package: &str) -> bool {
    let shown = process::command("apt-cache")
        .args(["show", package])
        .output();
    shown.is_ok_and(|shown| shown.status.success() && !shown.stdout.is_empty())
}

/// `apt-get` with the rights of root, if this user has them without a password.
fn apt_get() -> Option<Command> {
    process::find_on_path("apt-get")?;
    let mut command = process::command("env");
    if process::capture(process::command("id").arg("-u"))
        .ok()?
        .trim()
        != "0"
    {
        let asks_nothing = process::command("sudo")
            .args(["-n", "true"])
            .output()
            .ok()?;
        asks_nothing.status.success().then_some(())?;
        command.args(["sudo", "-n", "env"]);
    }
    command.args(["DEBIAN_FRONTEND=noninteractive", "apt-get"]);
    Some(command)
}

#[cfg(test)]
mod tests {
    use super::{System, Tool};

    #[test]
    fn each_system_gets_its_own_command_and_ubuntu_no_snap() {
        let manager = |os, release| {
            let command = System::of(os, release).command(Tool::Browser)?;
            Some(command.split_once(" install ")?.0.to_owned())
        };
        assert_eq!(manager("linux", "ID=debian").unwrap(), "sudo apt-get");
        assert_eq!(
            manager("linux", "ID=rocky\nID_LIKE=\"rhel fedora\"").unwrap(),
            "sudo dnf"
        );
        assert_eq!(manager("macos", "").unwrap(), "brew");
        assert_eq!(manager("linux", "ID=ubuntu\nID_LIKE=debian"), None);
    }
}
