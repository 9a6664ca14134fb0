import{a as o}from"./part-QZTD3M2I.js";import"./part-X6SBV6IQ.js";export{o as toggleMark};
