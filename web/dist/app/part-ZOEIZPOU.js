import{a as o}from"./part-ZMW2WT5J.js";import"./part-W5D7L37W.js";import"./part-NXOWI2AO.js";import"./part-PJWWQQZI.js";export{o as Hits};
