import{a as o}from"./part-CBXKF3OP.js";import"./part-P5I7XNDN.js";import"./part-XNLQTPPH.js";import"./part-NI7KITI7.js";import"./part-LW3FYG6I.js";import"./part-BFRG5Z4T.js";export{o as Forward};
