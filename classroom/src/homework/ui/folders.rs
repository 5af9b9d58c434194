//! Reads the files and nested folders that a class has handed in.

use gloo::file::futures::read_as_bytes;
use js_sys::{Array, Function, Promise};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_grader::gradebook::{SubmittedFile, is_hidden, read_limit};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{DataTransfer, File, FileList};
use yew::Callback;

use crate::homework::state::grading::GradingIntent;

/// Stops the reading of a folder that was chosen by mistake, such as a home directory.
const MAX_FILES: usize = 10_000;

// The parts of the File and Directory Entries API that are used here.
#[wasm_bindgen]
extern "C" {
    type Transfer;
    #[wasm_bindgen(method, getter)]
    fn items(this: &Transfer) -> JsValue;

    type TransferItem;
    #[wasm_bindgen(method, js_name = getAsFile)]
    fn as_file(this: &TransferItem) -> Option<File>;
    #[wasm_bindgen(method, js_name = webkitGetAsEntry)]
    fn as_entry(this: &TransferItem) -> Option<Entry>;

    pub(crate) type Entry;
    #[wasm_bindgen(method, getter, js_name = isDirectory)]
    fn is_directory(this: &Entry) -> bool;
    #[wasm_bindgen(method, getter, js_name = fullPath)]
    fn full_path(this: &Entry) -> String;
    #[wasm_bindgen(method)]
    fn file(this: &Entry, on_file: &Function, on_error: &Function);
    #[wasm_bindgen(method, js_name = createReader)]
    fn create_reader(this: &Entry) -> DirectoryReader;

    type DirectoryReader;
    #[wasm_bindgen(method, js_name = readEntries)]
    fn read_entries(this: &DirectoryReader, on_entries: &Function, on_error: &Function);

    type ChosenFile;
    #[wasm_bindgen(method, getter, js_name = webkitRelativePath)]
    fn relative_path(this: &ChosenFile) -> Option<String>;
}

/// A file or folder that has not been read yet.
pub(crate) enum Item {
    /// A file and its path.
    File(File, String),
    /// A dropped folder, or a file or folder inside one.
    Entry(Entry),
}

impl Item {
    fn from_file(file: File) -> Item {
        let path = file.unchecked_ref::<ChosenFile>().relative_path();
        let path = path.filter(|path| !path.is_empty());
        let path = path.unwrap_or_else(|| file.name());
        Item::File(file, path)
    }

    fn path(&self) -> String {
        match self {
            Item::File(_, path) => path.clone(),
            Item::Entry(entry) => entry.full_path().trim_start_matches('/').to_owned(),
        }
    }
}

/// Returns what was dropped. Browsers allow this only during the `drop` event.
pub(crate) fn dropped_items(transfer: &DataTransfer) -> Vec<Item> {
    let items = Array::from(&transfer.unchecked_ref::<Transfer>().items());
    let items = items.iter().filter_map(|item| {
        let item: TransferItem = item.unchecked_into();
        let folder = item.as_entry().filter(Entry::is_directory);
        folder
            .map(Item::Entry)
            .or_else(|| item.as_file().map(Item::from_file))
    });
    items.collect()
}

/// Returns what was chosen in a file input.
pub(crate) fn chosen_items(files: &FileList) -> Vec<Item> {
    let files = (0..files.length()).filter_map(|index| files.get(index));
    files.map(Item::from_file).collect()
}

pub(crate) fn read_submissions(items: Vec<Item>, on_grading: Callback<GradingIntent>) {
    if items.is_empty() {
        return;
    }
    on_grading.emit(GradingIntent::Reading);
    spawn_local(async move {
        let files = read_all(items).await;
        on_grading.emit(GradingIntent::Read(files.map(Into::into)));
    });
}

async fn read_all(mut pending: Vec<Item>) -> Result<Vec<SubmittedFile>, LocalizedMsg> {
    let mut files = Vec::new();
    while let Some(item) = pending.pop() {
        let path = item.path();
        // The folder that the user chose is read even if it is hidden.
        let below_root = match (path.split_once('/'), &item) {
            (Some((_, rest)), _) => rest,
            (None, Item::File(..)) => path.as_str(),
            (None, Item::Entry(_)) => "",
        };
        if is_hidden(below_root) {
            continue;
        }
        if files.len() == MAX_FILES {
            return Err(msg!("grading.too_many_files", max = MAX_FILES as u32));
        }
        let contents = match item {
            Item::File(file, _) => read_file(&file, &path).await,
            Item::Entry(folder) if folder.is_directory() => match list_folder(&folder).await {
                Ok(entries) => {
                    pending.extend(entries);
                    continue;
                }
                Err(error) => Err(error),
            },
            Item::Entry(entry) => read_entry(&entry, &path).await,
        };
        let contents = contents.map_err(|_| msg!("file.unreadable"));
        files.push(SubmittedFile { path, contents });
    }
    Ok(files)
}

async fn list_folder(folder: &Entry) -> Result<Vec<Item>, JsValue> {
    let reader = folder.create_reader();
    let mut items = Vec::new();
    // The entries arrive in batches, followed by an empty one.
    loop {
        let batch = Promise::new(&mut |resolve, reject| reader.read_entries(&resolve, &reject));
        let batch = Array::from(&JsFuture::from(batch).await?);
        if batch.length() == 0 {
            return Ok(items);
        }
        items.extend(
            batch
                .iter()
                .map(|entry| Item::Entry(entry.unchecked_into())),
        );
    }
}

async fn read_entry(entry: &Entry, path: &str) -> Result<Vec<u8>, JsValue> {
    let file = Promise::new(&mut |resolve, reject| entry.file(&resolve, &reject));
    read_file(JsFuture::from(file).await?.unchecked_ref(), path).await
}

/// Reads at most one byte more than the gradebook accepts, so that it can tell that a file is too large.
async fn read_file(file: &File, path: &str) -> Result<Vec<u8>, JsValue> {
    let Some(limit) = read_limit(path) else {
        return Ok(Vec::new());
    };
    let start = file.slice_with_f64_and_f64(0.0, (limit + 1) as f64)?;
    let bytes = read_as_bytes(&start.into()).await;
    bytes.map_err(|error| error.to_string().into())
}
