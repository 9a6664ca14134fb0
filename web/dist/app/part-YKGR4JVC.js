import{e as o,f as r,g as m}from"./part-QKP46ZAJ.js";import"./part-NAKBXJVA.js";export{r as setNotifications,o as showNotification,m as useNotifications};
