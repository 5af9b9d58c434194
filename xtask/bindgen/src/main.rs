//! The subset of the `wasm-bindgen` command that Trunk uses. The official package also contains a
//! test runner with an HTTP server and client, which slows down the first `cargo xtask serve`.

#![forbid(unsafe_code)]

use anyhow::{Context as _, Result, bail};
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let mut bindgen = Bindgen::new();
    let mut out_dir = None;
    for arg in std::env::args().skip(1) {
        match arg.split_once('=').unwrap_or((&arg, "")) {
            ("--version", _) => {
                println!("wasm-bindgen {}", wasm_bindgen_shared::version());
                return Ok(());
            }
            ("--target", "web") => _ = bindgen.web(true)?,
            ("--out-dir", path) => out_dir = Some(path.to_owned()),
            ("--out-name", name) => _ = bindgen.out_name(name),
            ("--no-typescript", _) => _ = bindgen.typescript(false),
            ("--keep-debug", _) => _ = bindgen.keep_debug(true),
            ("--keep-lld-exports", _) => _ = bindgen.keep_lld_exports(true),
            ("--no-demangle", _) => _ = bindgen.demangle(false),
            (option, _) if option.starts_with('-') => bail!("unsupported option {arg}"),
            _ => _ = bindgen.input_path(&arg),
        }
    }
    bindgen.generate(out_dir.context("missing --out-dir=DIR")?)
}
