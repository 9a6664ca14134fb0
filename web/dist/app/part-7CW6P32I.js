import{a as o}from"./part-ZA5H6I64.js";import"./part-QHA74Z5R.js";import"./part-FL3SSZI7.js";import"./part-BFRG5Z4T.js";export{o as Hits};
