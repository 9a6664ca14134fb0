import{a as o}from"./part-W7GKVKU6.js";import"./part-FFK62VVT.js";import"./part-D7AK7SWD.js";import"./part-KE6UFCCZ.js";import"./part-QB6NK56R.js";import"./part-LSMZJR3N.js";export{o as Forward};
