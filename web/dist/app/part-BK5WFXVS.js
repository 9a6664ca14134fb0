import{a as o}from"./part-WXOXPCOT.js";import"./part-2T6PTDPS.js";import"./part-HOH3NJQ6.js";import"./part-2NYKQKND.js";export{o as EmojiPopover};
