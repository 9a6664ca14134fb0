import{a as o}from"./part-2IDC57PU.js";import"./part-LY5KLCIA.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as EmojiPopover};
