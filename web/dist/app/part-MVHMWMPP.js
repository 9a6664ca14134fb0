import{a as o}from"./part-3UINBV7A.js";import"./part-XJGOVF7Z.js";import"./part-TSBRYBTL.js";import"./part-HXA3EE5D.js";import"./part-NAKBXJVA.js";export{o as Devices};
