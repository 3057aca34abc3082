//! `quorate export` and `quorate import`: policies in the forms of clouds, and back.

use std::fmt::Display;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, ValueEnum};
use quorate_manifests::hpa::{self, Identity, NodeSize};
use quorate_manifests::{Exported, Quantity, ec2, vmss};

use crate::failure::Failure;
use crate::input::{self, Delay, Limit};
use crate::policy::{self, Named};

/// Which policy, for which cloud.
#[derive(Debug, Args)]
pub(crate) struct ExportArguments {
    /// A strategy name, a policy file (JSON) or a manifest. `FILE#NAME` selects one of several
    /// autoscalers.
    #[arg(long, value_name = "NAME|FILE")]
    policy: String,
    /// The target system.
    #[arg(long, value_enum)]
    to: System,
    /// The Deployment, Auto Scaling group or scale set (resource ID) to scale
    /// [default: the manifest's target with --to hpa, otherwise web]
    #[arg(long)]
    name: Option<String>,
    /// The Kubernetes namespace [default: the manifest's namespace]
    #[arg(long)]
    namespace: Option<String>,
    /// The time from ordering a node until it serves requests.
    #[arg(long, value_name = "TIME", default_value = "120s")]
    start_up: Delay,
    #[command(flatten)]
    size: SizeArguments,
}

/// What a node has.
#[derive(Debug, Args)]
pub(crate) struct SizeArguments {
    /// CPU cores per node, as a Kubernetes quantity such as 2 or 500m.
    #[arg(long, value_name = "CORES", default_value = "1")]
    node_cpu: Quantity,
    /// Memory per node, as a Kubernetes quantity such as 512Mi.
    #[arg(long, value_name = "BYTES", default_value = "1Gi")]
    node_memory: Quantity,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum System {
    /// A Kubernetes Horizontal Pod Autoscaler (`autoscaling/v2`).
    Hpa,
    /// EC2 Auto Scaling step policies and alarms.
    Ec2,
    /// An Azure autoscale setting for a virtual machine scale set.
    Vmss,
}

impl SizeArguments {
    fn size(&self) -> Result<NodeSize, Failure> {
        let (cpu, memory) = (self.node_cpu, self.node_memory);
        if cpu.milli <= 0 || memory.milli <= 0 {
            let what = "--node-cpu and --node-memory must be greater than zero";
            return Err(Failure::Options(what.into()));
        }
        Ok(NodeSize { cpu, memory })
    }
}

/// Prints the policy in the form of the system, what is lost on standard error.
pub(crate) fn export(arguments: &ExportArguments) -> Result<ExitCode, Failure> {
    let size = arguments.size.size()?;
    let named = policy::find(&arguments.policy, size)?;
    say(&named.notes);
    let Delay(start_up) = arguments.start_up;
    let name = arguments.name.as_deref().unwrap_or("web");
    let Exported { text, notes } = match arguments.to {
        System::Hpa => for_kubernetes(arguments, &named, size),
        System::Ec2 => ec2::export(&named.policy, name, start_up),
        System::Vmss => vmss::export(&named.policy, &named.name, name),
    };
    say(&notes);
    println!("{}", text.trim_end());
    Ok(ExitCode::SUCCESS)
}

/// The policy for what its manifest scales, where the options do not say otherwise.
fn for_kubernetes(arguments: &ExportArguments, named: &Named, size: NodeSize) -> Exported {
    let own = named.manifest.clone();
    let (mut identity, sources) = own.unwrap_or_else(|| (Identity::deployment("web"), Vec::new()));
    if let Some(name) = &arguments.name {
        (identity.name, identity.target_name) = (name.clone(), name.clone());
    }
    if arguments.namespace.is_some() {
        identity.namespace.clone_from(&arguments.namespace);
    }
    hpa::export_back(&named.policy, identity, &sources, size)
}

fn say(notes: &[impl Display]) {
    for note in notes {
        eprintln!("note: {note}");
    }
}

/// Which manifest.
#[derive(Debug, Args)]
pub(crate) struct ImportArguments {
    /// An autoscaler of Kubernetes, KEDA, Knative, Datadog, Nomad or AWS, in YAML, JSON or HCL.
    manifest: PathBuf,
    /// The autoscaler to import if the file has several: NAME or NAMESPACE/NAME.
    #[arg(long)]
    name: Option<String>,
    #[command(flatten)]
    size: SizeArguments,
}

/// Prints the policy of a manifest as JSON, what is lost on standard error.
pub(crate) fn import(arguments: &ImportArguments) -> Result<ExitCode, Failure> {
    let path = &arguments.manifest;
    let text = input::text(path, Limit::POLICY)?;
    let size = arguments.size.size()?;
    let option = |name: &str| format!("--name {name}");
    let named = policy::of_manifest(path, &text, arguments.name.as_deref(), size, option)?;
    say(&named.notes);
    let json = serde_json::to_string_pretty(&named.policy).expect("plain data has a JSON form");
    println!("{json}");
    Ok(ExitCode::SUCCESS)
}
