import{a as o}from"./part-ELSU67RF.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as toggleMark};
