import{a as o}from"./part-O5QRYZL5.js";import"./part-SSXEGSWB.js";import"./part-DOVUZMR5.js";export{o as toggleMark};
