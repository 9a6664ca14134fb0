import{a as o}from"./part-25N4HDSK.js";import"./part-WZGBCDBM.js";import"./part-AJV24D6M.js";export{o as toggleMark};
