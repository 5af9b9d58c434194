//! What a button or a key opens.

use crate::search::HuntIntent;
use crate::{BranchSheet, Session, Tool};

impl Session {
    pub(crate) fn use_tool(&mut self, tool: Tool) {
        match tool {
            Tool::Library => self.sheets.library = true,
            Tool::Compare => self.compare(self.stage.beside.is_none()),
            Tool::Share => self.share(false),
            Tool::Slides => self.share(true),
            Tool::Diagram => self.sheets.diagram = !self.sheets.diagram,
            Tool::Files => self.show_files(),
            Tool::Branches => self.sheets.branches = Some(BranchSheet::default()),
            Tool::Hunt => self.hunt(HuntIntent::Open),
            Tool::Help => self.sheets.help = true,
        }
    }
}
