//! Splits a wasm module into `main.wasm` and a `split_NAME.wasm` for each split point. The library's
//! own command has no `--version`, by which xtask recognizes an installed tool.

#![forbid(unsafe_code)]

use std::error::Error;
use std::path::Path;
use std::{env, fs};

use wasm_split_cli_support::{Options, transform};

fn main() -> Result<(), Box<dyn Error>> {
    match &env::args().skip(1).collect::<Vec<_>>()[..] {
        [flag] if flag == "--version" => println!("wasm-split {}", env!("CARGO_PKG_VERSION")),
        [input, output_dir] => {
            let wasm = fs::read(input)?;
            let main_module = Path::new(output_dir).join("main.wasm");
            let mut options = Options::new(&wasm);
            options.output_dir = Path::new(output_dir);
            options.main_out_path = &main_module;
            transform(options)?;
        }
        _ => return Err("usage: wasm-split INPUT OUTPUT_DIR".into()),
    }
    Ok(())
}
