import{e as o,f as r,g as m}from"./part-7YLRB6ER.js";import"./part-QACPOZ5P.js";export{r as setNotifications,o as showNotification,m as useNotifications};
