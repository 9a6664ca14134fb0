import{a as o}from"./part-NGIRYDLV.js";import"./part-J2YDN7F7.js";import"./part-DELD2KH4.js";export{o as notebookOf};
