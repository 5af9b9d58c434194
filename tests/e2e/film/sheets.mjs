// Lays out the frames of a filmstrip on sheets, each small enough to be read as one image.

const SHEET_WIDTH = 1980;
const COLUMNS = 3;
const ROWS = 4;

const STYLE = `
  body { margin: 0; padding: 8px; font: 22px sans-serif; background: #ddd }
  h1 { margin: 0 0 8px; font: inherit }
  main { display: grid; grid-template-columns: repeat(${COLUMNS}, 1fr); gap: 8px; align-items: end }
  figure { margin: 0 }
  img { display: block; width: 100% }
  figcaption { padding: 2px; text-align: center }
  .action { font-weight: bold; color: white; background: #333 }`;

const SECONDS = new Intl.NumberFormat("en", { minimumFractionDigits: 1, maximumFractionDigits: 3 });

/** Returns a PNG of each sheet, drawn in the empty `page`. */
export async function composeSheets(page, title, frames) {
  const framesPerSheet = COLUMNS * ROWS;
  const sheetCount = Math.ceil(frames.length / framesPerSheet);
  // A screenshot of the full page extends the window to the height of the content.
  await page.setViewportSize({ width: SHEET_WIDTH, height: 1 });
  const sheets = [];
  for (let index = 0; index < sheetCount; index++) {
    const figures = frames.slice(index * framesPerSheet, (index + 1) * framesPerSheet).map(figure);
    await page.setContent(`
      <!doctype html><style>${STYLE}</style>
      <h1>${title}, sheet ${index + 1} of ${sheetCount}</h1>
      <main>${figures.join("")}</main>`);
    sheets.push(await page.screenshot({ fullPage: true }));
  }
  return sheets;
}

function figure({ png, fromMs, toMs, action }) {
  const [from, to] = [fromMs, toMs].map((ms) => SECONDS.format(ms / 1000));
  const time = fromMs === toMs ? `${from} s` : `${from}–${to} s`;
  const label = action ? `<figcaption class="action">${time}: ${action}` : `<figcaption>${time}`;
  return `<figure><img src="data:image/png;base64,${png.toString("base64")}">${label}</figcaption></figure>`;
}
