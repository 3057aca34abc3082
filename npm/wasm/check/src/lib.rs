//! Checks a state machine that is written in JavaScript. `check-machine.js` wraps it in the subject that this calls.
//!
//! It is a module of its own, so that neither a `RaftHost` nor a `Simulation` downloads this simulator.

use quorate_base::Random;
use quorate_simtest::{Context, Setup, Subject, check, check_long};
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::error::QuorateError;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = r"
export interface Subject<Instance = any> {
  generate(fraction: () => number, instance: Instance): string;
  start(): Instance;
  apply(instance: Instance, command: string, index: number, position: number, time: number): string;
  copy(instance: Instance): Promise<Instance>;
  /** Resolves with descriptions of both states if they differ. */
  compare(first: Instance, second: Instance): Promise<{ first: string; second: string } | undefined>;
}
";

#[wasm_bindgen]
extern "C" {
    /// The JavaScript object that calls the state machine.
    #[wasm_bindgen(typescript_type = "Subject")]
    pub type Script;
    #[wasm_bindgen(method, catch)]
    fn generate(
        this: &Script,
        fraction: &mut dyn FnMut() -> f64,
        instance: &JsValue,
    ) -> Result<String, JsValue>;
    #[wasm_bindgen(method, catch)]
    fn start(this: &Script) -> Result<JsValue, JsValue>;
    #[wasm_bindgen(method, catch)]
    fn apply(
        this: &Script,
        instance: &JsValue,
        command: &str,
        index: f64,
        position: f64,
        time: f64,
    ) -> Result<String, JsValue>;
    #[wasm_bindgen(method, catch)]
    async fn copy(this: &Script, instance: &JsValue) -> Result<JsValue, JsValue>;
    #[wasm_bindgen(method, catch)]
    async fn compare(this: &Script, first: &JsValue, second: &JsValue) -> Result<JsValue, JsValue>;

    type Difference;
    #[wasm_bindgen(method, getter)]
    fn first(this: &Difference) -> String;
    #[wasm_bindgen(method, getter)]
    fn second(this: &Difference) -> String;

    type Thrown;
    #[wasm_bindgen(method, getter)]
    fn message(this: &Thrown) -> String;
}

/// Runs one seed, or its long run. Resolves with the number of commands, or with the report of a failure.
#[wasm_bindgen(js_name = checkSeed, unchecked_return_type = "number | string")]
pub async fn check_seed(
    script: Script,
    nodes: JsValue,
    faults: JsValue,
    seed: JsValue,
    is_long: bool,
) -> Result<JsValue, QuorateError> {
    let (setup, seed) = (setup(&nodes, &faults)?, argument::whole(&seed, "a seed")?);
    let mut machine = Machine(script);
    let result = if is_long {
        check_long(&mut machine, seed).await.map(|()| 0)
    } else {
        check(&mut machine, setup, seed).await
    };
    Ok(match result {
        Ok(commands) => commands.into(),
        Err(failure) => failure.to_string().into(),
    })
}

fn setup(nodes: &JsValue, faults: &JsValue) -> Result<Setup, QuorateError> {
    let nodes = usize::try_from(argument::whole(nodes, "options.nodes")?).ok();
    let Some(nodes) = nodes.filter(|nodes| (1..=Setup::MAX_NODES).contains(nodes)) else {
        let what = format!("options.nodes must be from 1 to {}", Setup::MAX_NODES);
        return Err(QuorateError::bad_argument(what));
    };
    let mut setup = Setup::new(nodes);
    let switches = [
        ("crashes", &mut setup.faults.crashes),
        ("powerFailures", &mut setup.faults.power_failures),
        ("partitions", &mut setup.faults.partitions),
        ("pauses", &mut setup.faults.pauses),
        ("diskErrors", &mut setup.faults.disk_errors),
        ("lostDisks", &mut setup.faults.lost_disks),
        ("membershipChanges", &mut setup.faults.membership_changes),
    ];
    let names = switches.each_ref().map(|(name, _)| *name);
    let fields = Fields::of(faults, "options.faults", &names)?;
    for (name, is_on) in switches {
        let value = fields.get(name)?;
        *is_on = value.is_undefined()
            || argument::optional_flag(&value, &format!("options.faults.{name}"))?;
    }
    Ok(setup)
}

/// Commands and replies are JSON.
struct Machine(Script);

impl Subject for Machine {
    type Instance = JsValue;
    type Command = String;

    fn generate(&mut self, random: &mut Random) -> Result<String, String> {
        let instance = self.start()?;
        self.generate_for(&instance, random)
    }

    fn generate_for(&mut self, instance: &JsValue, random: &mut Random) -> Result<String, String> {
        // The 52 random bits become the mantissa of a number from 1 to 2.
        let mut fraction = || f64::from_bits(1f64.to_bits() | random.next_u64() >> 12) - 1.0;
        self.0.generate(&mut fraction, instance).map_err(message)
    }

    fn start(&mut self) -> Result<JsValue, String> {
        self.0.start().map_err(message)
    }

    fn apply(&mut self, instance: &mut JsValue, command: &String) -> Result<Vec<u8>, String> {
        self.apply_in(instance, command, Context::default())
    }

    fn apply_in(
        &mut self,
        instance: &mut JsValue,
        command: &String,
        context: Context,
    ) -> Result<Vec<u8>, String> {
        #[expect(clippy::cast_precision_loss, reason = "they stay below 2^53")]
        let [index, position, time] =
            [context.index, context.position, context.time.0].map(|it| it as f64);
        let reply = self.0.apply(instance, command, index, position, time);
        reply.map(String::into_bytes).map_err(message)
    }

    async fn copy(&mut self, instance: &mut JsValue) -> Result<JsValue, String> {
        self.0.copy(instance).await.map_err(message)
    }

    async fn compare(&mut self, [a, b]: [&JsValue; 2]) -> Result<Option<[String; 2]>, String> {
        let found = self.0.compare(a, b).await.map_err(message)?;
        let found = (!found.is_undefined()).then(|| found.unchecked_into::<Difference>());
        Ok(found.map(|difference| [difference.first(), difference.second()]))
    }

    fn describe_command(&self, command: &String) -> String {
        command.clone()
    }

    fn describe_reply(&self, reply: &[u8]) -> String {
        String::from_utf8_lossy(reply).into()
    }
}

/// The subject throws only `Error`s.
fn message(thrown: JsValue) -> String {
    thrown.unchecked_into::<Thrown>().message()
}
