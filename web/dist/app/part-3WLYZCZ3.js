import{a as o}from"./part-4KLCWAV6.js";import"./part-N5OXZ7B3.js";import"./part-7MUCXLMT.js";import"./part-PUDTF3RR.js";import"./part-6JGD56ZN.js";import"./part-MGTY7JVR.js";export{o as Forward};
