import{a as o}from"./part-ESWAYZEE.js";import"./part-6H5UFW5X.js";import"./part-3GJ4MI4P.js";import"./part-TFKC2NTX.js";export{o as EmojiPopover};
