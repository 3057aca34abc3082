//! Starts a command that outlives this process, but not its parent.

use std::process::{Command, Stdio};

use crate::error::Error;
use crate::process;

/// Starts `command` without waiting for it. On Unix, it and its children end when the parent of this process ends.
pub(crate) fn start_for_parent(command: &mut Command) -> Result<(), Error> {
    #[cfg(unix)]
    let command = &mut supervised(command, std::os::unix::process::parent_id());
    let child = command.stdin(Stdio::null()).spawn();
    child
        .map(drop)
        .map_err(|source| process::not_started(command, source))
}

/// A shell that runs the program of `command` with its arguments, for as long as the process `owner` exists.
#[cfg(unix)]
fn supervised(command: &Command, owner: u32) -> Command {
    use std::os::unix::process::CommandExt as _;

    // The standard library can neither probe another process nor signal a process group.
    let script =
        format!(r#"("$@"; kill 0) & while kill -0 {owner} 2>/dev/null; do sleep 1; done; kill 0"#);
    let mut shell = process::command("sh");
    shell.args(["-c", &script, "sh"]);
    shell.arg(command.get_program()).args(command.get_args());
    // `kill 0` signals the shell's whole process group, which would otherwise include the owner.
    shell.process_group(0);
    shell
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::io::{BufRead as _, BufReader, Read as _};
    use std::process::{Child, Stdio};

    use super::supervised;
    use crate::process::command;

    /// A process that runs until its standard input is closed.
    fn owner() -> Child {
        command("cat").stdin(Stdio::piped()).spawn().unwrap()
    }

    fn start(script: &str, owner: &Child) -> Child {
        let mut shell = supervised(command("sh").args(["-c", script]), owner.id());
        shell.stdout(Stdio::piped()).spawn().unwrap()
    }

    #[test]
    fn the_children_of_the_command_end_with_the_owner() {
        let mut owner = owner();
        let mut shell = start("(echo started; sleep 60; echo survived) & wait", &owner);
        let mut output = BufReader::new(shell.stdout.take().unwrap());
        let mut text = String::new();
        output.read_line(&mut text).unwrap();
        owner.kill().unwrap();
        owner.wait().unwrap();
        // The output ends only when every process that holds it has ended.
        output.read_to_string(&mut text).unwrap();
        assert_eq!(text, "started\n");
        shell.wait().unwrap();
    }

    #[test]
    fn a_command_that_ends_takes_the_supervisor_with_it_and_leaves_the_owner() {
        let mut owner = owner();
        let output = start("echo done", &owner).wait_with_output().unwrap();
        assert_eq!(output.stdout, b"done\n");
        assert!(owner.wait().unwrap().success());
    }
}
