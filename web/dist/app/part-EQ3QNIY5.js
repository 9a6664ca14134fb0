import{a as o}from"./part-BABDMT7Z.js";import"./part-MWUGPN5R.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as EmojiPopover};
