//! Child processes: shown before they run, never silent about how they ended.

use std::cell::Cell;
use std::env;
use std::ffi::{OsStr, OsString};
use std::io::{self, BufRead, BufReader, PipeReader, Read as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use wait4::Wait4 as _;

use crate::error::Error;

thread_local! {
    static LABEL: Cell<Option<&'static str>> = const { Cell::new(None) };
    static CPU_TIME: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

/// The CPU time of the commands that this thread has run, and of the processes that they waited for.
pub(crate) fn cpu_time() -> Duration {
    CPU_TIME.get()
}

/// Counts CPU time that was spent on behalf of this thread.
pub(crate) fn add_cpu_time(time: Duration) {
    CPU_TIME.set(CPU_TIME.get() + time);
}

/// Starts every line of the commands that this thread runs with a label, to tell them from those of other threads.
pub(crate) fn label_output(label: Option<&'static str>) {
    LABEL.set(label);
}

/// A command whose environment is the user's own.
///
/// `cargo run` adds variables about *this* crate. A nested cargo that saw them would take build
/// scripts for changed and build everything again, and a bare run would not be bare.
pub(crate) fn command(program: impl AsRef<OsStr>) -> Command {
    command_on(program.as_ref(), env::var_os("PATH"))
}

/// The same for a program on another PATH.
pub(crate) fn command_on(program: &OsStr, path: Option<OsString>) -> Command {
    // On Windows, `npm` and its tools are `.cmd` files, which `Command` does not look for.
    let resolved = cfg!(windows).then(|| which::which_in(program, path, ".").ok());
    let mut command = Command::new(resolved.flatten().unwrap_or_else(|| program.into()));
    for (name, _) in env::vars_os() {
        if is_cargo_run_variable(&name.to_string_lossy()) {
            command.env_remove(name);
        }
    }
    command
}

/// Runs a command to its end, after showing it.
pub(crate) fn run(command: &mut Command) -> Result<(), Error> {
    if LABEL.get().is_some() {
        let status = observe(command, |_| {})?;
        return succeeded(command, status);
    }
    show(command);
    let status = command
        .spawn()
        .and_then(wait)
        .map_err(|source| not_started(command, source))?;
    succeeded(command, status)
}

/// Ends as the command ends. Where a process can become another it does, so that a signal meant for
/// this one reaches the command and leaves nothing behind.
pub(crate) fn hand_over_to(command: &mut Command) -> Result<(), Error> {
    show(command);
    exec(command)
}

/// Like [`hand_over_to`], without showing the command.
pub(crate) fn exec(command: &mut Command) -> Result<(), Error> {
    #[cfg(unix)]
    let status = Err(std::os::unix::process::CommandExt::exec(command));
    #[cfg(not(unix))]
    let status = command.status();
    let status = status.map_err(|source| not_started(command, source))?;
    succeeded(command, status)
}

/// Runs a command with its standard output sent to standard error, so that a caller may keep
/// standard output for one line that a shell evaluates.
pub(crate) fn run_aside(command: &mut Command) -> Result<(), Error> {
    run(command.stdin(Stdio::null()).stdout(io::stderr()))
}

/// Like [`run_aside`], but kills a command that is still running after `limit`. Returns whether it ended in time.
pub(crate) fn run_within(command: &mut Command, limit: Duration) -> Result<bool, Error> {
    show(command);
    let (mut child, output) =
        spawn_piped(command).map_err(|source| not_started(command, source))?;
    let (ended, end) = mpsc::channel();
    let prefix = prefix();
    // This thread is not joined, because a child of the killed command may keep the pipe open.
    thread::spawn(move || {
        for_each_line(output, |line| eprintln!("{prefix}{}", line.trim_end()));
        ended.send(())
    });
    if end.recv_timeout(limit).is_err() {
        // These fail only if it has just ended.
        let _ = child.kill().and_then(|()| wait(child));
        return Ok(false);
    }
    let status = wait(child).map_err(|source| not_started(command, source))?;
    succeeded(command, status).map(|()| true)
}

/// What a command prints on standard output; its standard error goes where ours goes.
pub(crate) fn capture(command: &mut Command) -> Result<String, Error> {
    let mut output = Vec::new();
    let status = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .spawn()
        .and_then(|mut child| {
            child
                .stdout
                .take()
                .expect("it is piped")
                .read_to_end(&mut output)?;
            wait(child)
        })
        .map_err(|source| not_started(command, source))?;
    succeeded(command, status)?;
    Ok(String::from_utf8_lossy(&output).into_owned())
}

/// Runs a command, passing its standard output on line by line and handing each line to `observe`.
///
/// A failing exit is a status here and not an error: a test runner that fails has said how many
/// tests failed, and that is what the caller wants to know.
pub(crate) fn observe(
    command: &mut Command,
    mut observe: impl FnMut(&str),
) -> Result<ExitStatus, Error> {
    show(command);
    let (child, output) = spawn_piped(command).map_err(|source| not_started(command, source))?;
    for_each_line(output, |line| {
        println!("{}{}", prefix(), line.trim_end_matches(['\n', '\r']));
        observe(line);
    });
    wait(child).map_err(|source| not_started(command, source))
}

/// The command line as one would type it.
pub(crate) fn line(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let words: Vec<_> = words.map(OsStr::to_string_lossy).collect();
    shlex::try_join(words.iter().map(|word| &**word)).expect("a command has no NUL")
}

/// The first executable file of this name on PATH.
pub(crate) fn find_on_path(name: &str) -> Option<PathBuf> {
    which::which(name).ok()
}

/// The version that a program states for `--version`, if it runs at all.
pub(crate) fn version_of(program: &Path) -> Option<String> {
    // An extension of Cargo expects its own name first.
    let subcommand = program.file_stem()?.to_str()?.strip_prefix("cargo-");
    let output = command(program)
        .args(subcommand)
        .arg("--version")
        .stdin(Stdio::null())
        .output()
        .ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    output.status.success().then_some(())?;
    version_in(&text).map(str::to_owned)
}

/// Whether a version such as `3.11.2` is at least `oldest`.
pub(crate) fn is_at_least(version: &str, oldest: &[u32]) -> bool {
    let numbers = version.split('.').map_while(|it| it.parse::<u32>().ok());
    numbers.ge(oldest.iter().copied())
}

/// The first word of `text` from its first digit on.
pub(crate) fn version_in(text: &str) -> Option<&str> {
    let start = text.find(|it: char| it.is_ascii_digit())?;
    text[start..].split_whitespace().next()
}

/// Shows a command before it runs.
pub(crate) fn show(command: &Command) {
    anstream::eprintln!("{}\x1b[2m$ {}\x1b[0m", prefix(), line(command));
}

fn prefix() -> String {
    LABEL
        .get()
        .map_or_else(String::new, |label| format!("[{label}] "))
}

/// Starts a command with its standard output in a pipe. Where lines are labeled, its standard error goes there too.
fn spawn_piped(command: &mut Command) -> io::Result<(Child, PipeReader)> {
    let (reader, writer) = io::pipe()?;
    if LABEL.get().is_some() {
        command.stderr(writer.try_clone()?);
    }
    let child = command.stdin(Stdio::null()).stdout(writer).spawn();
    // The command holds the writing ends, and the reader sees the end of the output only when they are closed.
    command.stdout(Stdio::inherit()).stderr(Stdio::inherit());
    Ok((child?, reader))
}

fn for_each_line(output: PipeReader, mut take: impl FnMut(&str)) {
    let mut reader = BufReader::new(output);
    let mut line = Vec::new();
    // A runner may print bytes that are not UTF-8; they must not end the reading.
    while reader
        .read_until(b'\n', &mut line)
        .is_ok_and(|length| length > 0)
    {
        take(&String::from_utf8_lossy(&line));
        line.clear();
    }
}

fn wait(child: Child) -> io::Result<ExitStatus> {
    let ended = child.wait4()?;
    add_cpu_time(ended.rusage.utime + ended.rusage.stime);
    Ok(ended.status)
}

fn succeeded(command: &Command, status: ExitStatus) -> Result<(), Error> {
    if status.success() {
        Ok(())
    } else {
        Err(Error::Failed {
            line: line(command),
            status,
        })
    }
}

pub(crate) fn not_started(command: &Command, source: io::Error) -> Error {
    Error::NotStarted {
        line: line(command),
        source,
    }
}

fn is_cargo_run_variable(name: &str) -> bool {
    name.starts_with("CARGO_PKG_") || matches!(name, "CARGO_MANIFEST_DIR" | "CARGO_MANIFEST_PATH")
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::{capture, command, is_cargo_run_variable, line, observe};
    use std::path::Path;

    #[test]
    fn a_shown_line_can_be_typed_again() {
        let mut command = command("sh");
        command.args(["-c", "echo 'a b'", "plain"]);
        assert_eq!(line(&command), r#"sh -c "echo 'a b'" plain"#);
    }

    #[test]
    fn a_failing_runner_still_hands_over_its_lines() {
        let mut lines = Vec::new();
        let status = observe(
            command("sh").args(["-c", "printf 'one\\ntwo'; exit 3"]),
            |line| {
                lines.push(line.trim().to_owned());
            },
        )
        .expect("sh runs");
        assert_eq!(lines, ["one", "two"]);
        assert_eq!(status.code(), Some(3));
    }

    #[test]
    fn labeled_output_includes_standard_error() {
        super::label_output(Some("suite"));
        let mut output = String::new();
        let script = "echo one; echo two >&2";
        observe(command("sh").args(["-c", script]), |line| output += line).expect("sh runs");
        super::label_output(None);
        assert_eq!(output, "one\ntwo\n");
    }

    #[test]
    fn a_captured_command_that_fails_is_an_error_with_its_line() {
        let error = capture(command("sh").args(["-c", "exit 4"])).expect_err("it exits with 4");
        assert!(
            error.to_string().starts_with("`sh -c 'exit 4'` failed"),
            "{error}"
        );
    }

    #[test]
    fn the_cpu_time_of_a_command_counts_for_its_thread_only() {
        let before = super::cpu_time();
        let other = std::thread::spawn(|| {
            capture(command("cargo").arg("--version")).unwrap();
            super::cpu_time()
        });
        assert!(!other.join().unwrap().is_zero());
        assert_eq!(super::cpu_time(), before);
    }

    #[test]
    fn a_program_that_does_not_run_has_no_version() {
        assert_eq!(super::version_of(Path::new("no/such/program")), None);
    }

    #[test]
    fn versions_are_found_and_compared_as_numbers() {
        let fits = |text| super::is_at_least(super::version_in(text).unwrap(), &[3, 9]);
        assert!(fits("Python 3.11.2") && fits("v3.9.0\n") && fits("wasm-opt version 132 (v_1)"));
        assert!(!fits("Python 3.8.20"));
    }

    #[test]
    fn only_what_cargo_run_adds_is_taken_away() {
        assert!(is_cargo_run_variable("CARGO_PKG_NAME"));
        assert!(!is_cargo_run_variable("CARGO_TARGET_DIR"));
        assert!(!is_cargo_run_variable("CARGO_HOME"));
    }
}
