import{a as o}from"./part-DH7KWV2R.js";import"./part-HFYHNQQG.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as EmojiPopover};
