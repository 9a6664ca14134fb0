import{a as o}from"./part-6IWKNW3W.js";import"./part-54PHRQGX.js";import"./part-B6M4RU2T.js";import"./part-KRTNZCMD.js";export{o as Hits};
